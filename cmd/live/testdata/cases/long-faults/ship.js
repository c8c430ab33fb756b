// Ships each order by HTTP, and tries for 30 seconds. Its argument says what it does then: it "skips" the order, or "exits".
const { Kafka, logLevel } = require('kafkajs')
const { setTimeout: sleep } = require('timers/promises')

async function ship(order, heartbeat) {
  for (const until = Date.now() + 30000; Date.now() < until; await sleep(1000), await heartbeat()) {
    const response = await fetch(process.env.SHIP_URL, { method: 'POST', body: order, signal: AbortSignal.timeout(5000) }).catch(() => null)
    if (response?.ok) return
  }
  console.error('giving up')
  if (process.argv[2] === 'exits') process.exit(1)
}

async function main() {
  const consumer = new Kafka({ brokers: ['localhost:9092'], logLevel: logLevel.ERROR }).consumer({ groupId: 'shipping' })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: ({ message, heartbeat }) => ship(message.value.toString(), heartbeat) })
}
main()
