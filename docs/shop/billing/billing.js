// Charges each order by the payment API, and then says that it is paid.
const { randomUUID } = require('node:crypto')
const { Kafka, logLevel } = require('kafkajs')

async function charge(order) {
  const response = await fetch(`${process.env.PAYMENTS_URL}/charges`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': order.id },
    body: JSON.stringify({ order: order.id, cents: order.cents }),
  })
  if (!response.ok) throw new Error(`the payment API answered ${response.status}`)
}

async function main() {
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing' })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await producer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      const order = JSON.parse(message.value)
      await charge(order)
      await producer.send({ topic: 'paid', messages: [{ key: order.id, value: JSON.stringify({ event: randomUUID(), order: order.id }) }] })
    },
  })
}
main()
