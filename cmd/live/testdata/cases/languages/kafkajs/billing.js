// Appends each order to a file. The argument says when it commits: before or after.
const { Kafka, logLevel } = require('kafkajs')
const { appendFileSync } = require('fs')

const before = process.argv[2] === 'before'
const password = process.env.KAFKA_PASSWORD
const consumer = new Kafka({
  brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR,
  ...password && { ssl: true, sasl: { mechanism: 'scram-sha-512', username: 'billing', password } },
}).consumer({ groupId: 'billing' })

async function main() {
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic, partition, message }) => {
      const commit = () => consumer.commitOffsets([{ topic, partition, offset: String(Number(message.offset) + 1) }])
      if (before) await commit()
      appendFileSync(process.env.HOPCHECK_DIR + '/invoices', message.value + '\n')
      if (!before) await commit()
    },
  })
}
main()
