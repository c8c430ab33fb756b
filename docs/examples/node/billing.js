// Stores an invoice in PostgreSQL for each order.
const { Kafka } = require('kafkajs')
const { Pool } = require('pg')

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
const consumer = kafka.consumer({ groupId: 'billing' })

async function bill(order) {
  await pool.query('insert into invoices (order_id) values ($1) on conflict do nothing', [order.id])
}

async function main() {
  await pool.query('create table if not exists invoices (id serial primary key, order_id bigint unique, at timestamptz default now())')
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      bill(JSON.parse(message.value))
    },
  })
}

main()
