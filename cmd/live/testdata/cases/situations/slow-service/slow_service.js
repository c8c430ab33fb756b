// Sends contacts to a service that takes 80 ms for each. The wrong one sends no heartbeat until its batch is done.
const { Kafka } = require('kafkajs');

const right = process.argv[2] === 'right';
const consumer = new Kafka({ brokers: ['localhost:9092'] }).consumer({ groupId: 'crm' });

async function eachBatch({ batch, heartbeat, resolveOffset }) {
  for (const message of batch.messages) {
    const response = await fetch(`${process.env.CRM_URL}/contacts`, { method: 'POST', body: message.value, signal: AbortSignal.timeout(20000) });
    await response.text();
    if (!response.ok) throw new Error(`status ${response.status}`);
    resolveOffset(message.offset);
    if (right) await heartbeat();
  }
}

async function main() {
  consumer.on(consumer.events.CRASH, () => process.exit(1));
  await consumer.connect();
  await consumer.subscribe({ topic: 'contacts', fromBeginning: true });
  await consumer.run({ eachBatch });
}

main();
