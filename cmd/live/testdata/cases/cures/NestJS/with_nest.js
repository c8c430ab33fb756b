// Writes an invoice for each order. The arguments are a mistake, and "wrong" or "cured".
require('reflect-metadata')
const { Controller, Module } = require('@nestjs/common')
const { NestFactory } = require('@nestjs/core')
const { ClientKafka, EventPattern, Transport } = require('@nestjs/microservices')
const { lastValueFrom } = require('rxjs')

const client = { clientId: 'billing', brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') }
const invoices = new ClientKafka({ client, producerOnlyMode: true })

class Billing {
  async bill(order) {
    const sent = invoices.emit('invoices', order)
    await (process.argv[3] === 'cured' ? lastValueFrom(sent) : sent)
  }
}
class App {}
// Without a compiler, decorators are plain calls.
EventPattern('orders')(Billing.prototype, 'bill', Object.getOwnPropertyDescriptor(Billing.prototype, 'bill'))
Controller()(Billing)
Module({ controllers: [Billing] })(App)

async function main() {
  await invoices.connect()
  const options = { client, consumer: { groupId: 'billing' }, subscribe: { fromBeginning: true } }
  await (await NestFactory.createMicroservice(App, { transport: Transport.KAFKA, options })).listen()
}
main()
