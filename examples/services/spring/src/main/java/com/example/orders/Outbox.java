package com.example.orders;

import tools.jackson.databind.json.JsonMapper;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

@Component
class Outbox {

	private final JdbcClient jdbc;

	private final JsonMapper json;

	Outbox(JdbcClient jdbc, JsonMapper json) {
		this.jdbc = jdbc;
		this.json = json;
	}

	/**
	 * Writes an event in the caller's transaction. Lock the changed row first, so that
	 * its events keep their order: JPA delays its UPDATE until the commit.
	 */
	@Transactional(propagation = Propagation.MANDATORY)
	void publish(String messageType, String orderingKey, Object event) {
		jdbc.sql("INSERT INTO outbox_task (message_type, ordering_key, body) VALUES (?, ?, ?)")
			.params(messageType, orderingKey, json.writeValueAsBytes(event))
			.update();
	}

}
