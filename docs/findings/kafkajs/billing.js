// Writes the invoices of each batch of orders with one send, and waits for it. The first argument is the number of retries.
const { Kafka, logLevel } = require('kafkajs')

const kafka = new Kafka({ brokers: ['localhost:9092'], logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'billing' })
const producer = kafka.producer(process.argv[2] ? { retry: { retries: Number(process.argv[2]) } } : {})

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachBatch: ({ batch }) => producer.send({ topic: 'invoices', messages: batch.messages.map(({ value }) => ({ key: value, value })) }),
  })
}
main()
