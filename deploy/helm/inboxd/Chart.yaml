apiVersion: v2
name: inboxd
description: A webhook inbox that verifies, stores and delivers messages. It needs a PostgreSQL database.
type: application
version: 0.6.0
kubeVersion: ">=1.27.0-0" # for unhealthyPodEvictionPolicy
