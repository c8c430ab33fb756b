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

async function eachBatch({ batch, resolveOffset, isRunning }) {
  for (const message of batch.messages) {
    if (!isRunning()) return
    await producer.send({ topic: 'invoices', messages: [{ value: message.value }] })
    resolveOffset(message.offset)
  }
}

async function main() {
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  if (mistake !== 'no flush at shutdown') return consumer.run({ eachMessage })
  process.on('SIGTERM', () => consumer.disconnect().then(() => process.exit()))
  await consumer.run({ eachBatch, eachBatchAutoResolve: !cured })
}
main()
