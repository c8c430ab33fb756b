// The first argument is the driver. upsert: exactly once. swallow: skips an order after an error.
const { Kafka, logLevel } = require('kafkajs')

const drivers = {
  async mysql2() {
    const pool = require('mysql2/promise').createPool(process.env.DATABASE_URL)
    return (order) => pool.execute('insert into paid values (?, ?) on duplicate key update cents = 12', [order, 12])
  },
  async mongoose() {
    const mongoose = await require('mongoose').connect(process.env.MONGODB_URI)
    const Invoice = mongoose.model('Invoice', new mongoose.Schema({ order: { type: String, unique: true }, cents: Number }, { timestamps: true }))
    await Invoice.init()
    return (order) => Invoice.findOneAndUpdate({ order }, { cents: 12 }, { upsert: true })
  },
}

async function main(driver, mode) {
  const store = await drivers[driver]()
  const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR })
  const consumer = kafka.consumer({ groupId: 'billing' })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      const stored = store(JSON.parse(message.value).id)
      await (mode === 'swallow' ? stored.catch(console.error) : stored)
    },
  })
}
main(...process.argv.slice(2))
