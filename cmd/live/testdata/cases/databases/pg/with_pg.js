// Creates its own table. upsert: exactly once. unawaited: commits an order that is not stored yet.
const { Kafka, logLevel } = require('kafkajs')
const { Pool } = require('pg')

async function main(mode) {
  const pool = new Pool({ connectionString: process.env.DATABASE_URL })
  await pool.query('create table if not exists invoices (id serial primary key, order_id bigint unique, at timestamptz default now())')
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
  const consumer = kafka.consumer({ groupId: 'billing' })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      const stored = pool.query('insert into invoices (order_id) values ($1) on conflict do nothing', [JSON.parse(message.value).id])
      if (mode === 'upsert') await stored
    },
  })
}
main(process.argv[2])
