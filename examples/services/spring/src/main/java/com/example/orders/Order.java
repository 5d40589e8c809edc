package com.example.orders;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

@Entity
@Table(name = "orders")
public class Order {

	enum Status {

		NEW, PAID

	}

	@Id
	@GeneratedValue(strategy = GenerationType.IDENTITY)
	private Long id;

	@Enumerated(EnumType.STRING)
	private Status status = Status.NEW;

	private String note = "";

	private int receipts;

	boolean awaitsPayment() {
		return status == Status.NEW;
	}

	void markPaid(String note) {
		this.status = Status.PAID;
		this.note = note;
	}

	int nextReceiptNumber() {
		return ++receipts;
	}

}
