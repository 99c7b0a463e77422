// A load test that publishes and consumes on random nodes. It fails if a threshold is violated.
// k6 run -e URLS=http://127.0.0.1:8081,http://127.0.0.1:8082 [-e RATE=100] [-e SECONDS=30] load.k6.js
import { check, fail, sleep } from 'k6';
import http from 'k6/http';
import { Counter, Trend } from 'k6/metrics';

const urls = (__ENV.URLS ?? fail('pass the nodes as -e URLS=URL,URL')).split(',');
const rate = Number(__ENV.RATE ?? 100);
const seconds = Number(__ENV.SECONDS ?? 30);
const delivery = new Trend('delivery', true);
const published = new Counter('published');
const acknowledged = new Counter('acknowledged');

export const options = {
  scenarios: {
    publish: { exec: 'publish', executor: 'constant-arrival-rate', rate, duration: `${seconds}s`, preAllocatedVUs: 50 },
    consume: { exec: 'consume', executor: 'constant-vus', vus: 3, duration: `${seconds + 2}s` },
  },
  thresholds: {
    checks: ['rate>0.99'],
    'http_req_duration{name:Publish}': ['p(95)<250'],
    delivery: ['p(99)<1000'],
    acknowledged: ['count>0'],
  },
};

/** Calls a broker method. Returns the response, or null if the call fails. */
function call(method, request) {
  const url = urls[Math.floor(Math.random() * urls.length)];
  const response = http.post(`${url}/v1/${method}`, JSON.stringify(request), { tags: { name: method } });
  return check(response, { [method]: ({ status }) => status === 200 }) ? response.json() : null;
}

export function setup() {
  const topic = `k6-${Date.now()}`;
  if (!call('CreateTopic', { topic }) || !call('Subscribe', { topic, subscription: 'k6' })) fail('the broker is not ready');
  return topic;
}

export function publish(topic) {
  const message = { text: 'x'.repeat(256), attributes: { sent: String(Date.now()) } };
  if (call('Publish', { topic, messages: [message] })) published.add(1);
}

export function consume(topic) {
  const batch = call('Pull', { topic, subscription: 'k6', waitSeconds: 1 });
  if (!batch) sleep(0.1);
  if (!batch?.receipt) return;
  for (const message of batch.messages) delivery.add(Date.now() - message.attributes.sent);
  acknowledged.add(call('Ack', batch.receipt)?.offsets.length ?? 0);
}

export function teardown(topic) {
  call('DeleteTopic', { topic });
}
