package com.example.orders;

import java.util.Optional;

import jakarta.persistence.LockModeType;

import org.springframework.data.jpa.repository.Lock;
import org.springframework.data.repository.Repository;

interface OrderRepository extends Repository<Order, Long> {

	@Lock(LockModeType.PESSIMISTIC_WRITE)
	Optional<Order> findLockedById(long id);

}
