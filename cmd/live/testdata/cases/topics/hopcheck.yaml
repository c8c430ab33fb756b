input: [orders=orders.jsonl, payments=payments.jsonl, refunds=refunds.jsonl]
id: [orders=order_id, payments=payment_id, refunds=refund_id]
