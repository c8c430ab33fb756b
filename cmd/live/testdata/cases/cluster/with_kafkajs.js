// Writes an invoice for each order. It exits if its consumer crashes for good.
const { Kafka, logLevel } = require('kafkajs')

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'billing' }), producer = kafka.producer()

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    // One send for the whole batch can lose a part of it: see docs/findings/kafkajs.
    eachBatch: ({ batch }) => Promise.all(batch.messages.map(({ value }) => producer.send({ topic: 'invoices', messages: [{ key: value, value }] }))),
  })
}
main()
