// Writes an invoice or a dead letter for each order, for two partitions at once. The argument names a mistake.
const { Kafka, logLevel } = require('kafkajs')

const mistake = process.argv[2]
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'billing' }), producer = kafka.producer()

async function bill({ value }) {
  const send = topic => producer.send({ topic, messages: [{ value }] })
  try {
    await send('invoices')
  } catch {
    const sent = send('orders-dlq')
    await (mistake === 'dead-letter-unchecked' ? sent.catch(console.error) : sent)
  }
}

async function eachMessage({ message }) {
  const work = bill(message)
  if (mistake !== 'does-not-wait') await work
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1)) // after a final error, it would stay without consuming
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ partitionsConsumedConcurrently: 2, eachMessage })
}
main()
