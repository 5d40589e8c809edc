package com.example.orders;

import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class OrderService {

	record Payment(long order, String note) {
	}

	record OrderPaid(long order, String note) {
	}

	record ReceiptRequested(long order, int number) {
	}

	private final OrderRepository orders;

	private final Outbox outbox;

	OrderService(OrderRepository orders, Outbox outbox) {
		this.orders = orders;
		this.outbox = outbox;
	}

	/** Marks the order as paid. The guard on its status makes a replay harmless. */
	void pay(Payment payment) {
		var order = orders.findLockedById(payment.order()).orElseThrow();
		if (order.awaitsPayment()) {
			order.markPaid(payment.note());
			outbox.publish("order.paid", "order-" + payment.order(), new OrderPaid(payment.order(), payment.note()));
		}
	}

	/**
	 * Requests a receipt. There is no guard, so an operator's replay requests another.
	 */
	void requestReceipt(Payment payment) {
		var order = orders.findLockedById(payment.order()).orElseThrow();
		var event = new ReceiptRequested(payment.order(), order.nextReceiptNumber());
		outbox.publish("receipt.requested", "order-" + payment.order(), event);
	}

}
