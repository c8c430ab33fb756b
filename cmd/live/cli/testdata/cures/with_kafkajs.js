// Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured".
const { Kafka, logLevel } = require('kafkajs')
const { setTimeout: sleep } = require('timers/promises')

const mistake = process.argv[2], cured = process.argv[3] === 'cured'
const kafka = new Kafka({ clientId: 'billing', brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
const consumer = kafka.consumer({ groupId: 'billing' }), producer = kafka.producer()

let queue = Promise.resolve() // of a worker that waits for each of its sends

async function eachMessage({ message }) {
  const send = () => producer.send({ topic: 'invoices', messages: [{ value: message.value }] })
  const work = mistake === 'commits first' ? (queue = queue.then(() => sleep(500)).then(send)) : send()
  if (cured) await work
}

async function main() {
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({ eachMessage })
}
main()
