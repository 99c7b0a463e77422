// Drives the broker's page in Chromium. BrokerTrial starts it, with one argument id,url,pid for each node.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const nodes = process.argv.slice(2).map((node) => node.split(',')).map(([id, url, pid]) => ({ id, url, pid: Number(pid) }));
const executablePath = process.env.CHROMIUM ?? ['chromium', 'chromium-browser', 'google-chrome']
  .flatMap((name) => process.env.PATH.split(delimiter).map((folder) => join(folder, name)))
  .find(existsSync);
assert(executablePath, 'install Chromium, or set CHROMIUM to its path');

const browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic'] });
const page = await browser.newPage({ viewport: { width: 1200, height: 800 }, locale: 'en-GB' });
page.setDefaultTimeout(60_000);
const errors = [];
page.on('pageerror', (error) => errors.push(error));

const see = (selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const picture = (name) => page.screenshot({ path: `target/pictures/${name}.png`, fullPage: true });
const offsets = async () => (await page.locator('#messages small').allTextContents()).map((label) => parseInt(label.slice(1), 10));

async function tabTo(target) {
  for (let presses = 0; presses < 20; presses++) {
    if (await target.evaluate((element) => element === document.activeElement)) return;
    await page.keyboard.press('Tab');
  }
  assert.fail(`the keyboard does not reach ${target}`);
}

async function enter(label, text) {
  await tabTo(page.getByLabel(label));
  await page.keyboard.insertText(text);
  await page.keyboard.press('Enter');
}

async function chooseTopic(name) {
  await tabTo(page.locator('#topics button', { hasText: name }));
  await page.keyboard.press('Space');
  await see('#chosen', name);
}

try {
  await page.goto(nodes[0].url);
  const leaderId = await page.locator('#nodes .good strong').textContent();
  const leader = nodes.find((node) => node.id === leaderId);
  await page.goto(leader.url);
  await see('#health', '5 of 5');

  const topic = 'news <b>& "ü"</b>';
  const markup = `<img src=x onerror="document.title='ran'"> 😀 ${'long'.repeat(20)}`;
  await enter('New topic', topic);
  await see('#chosen', topic);
  await enter('Message text', markup);
  await see('#messages li', markup);
  await see('#topics', topic);
  assert.equal(await page.locator('main b, main img').count(), 0);
  console.log('by keyboard: created a topic and published; markup stays text');

  await chooseTopic('orders');
  await see('#topics', /[1-9]\d* \/ s/);
  await see('#messages li', 'order');
  await picture('light');

  process.kill(leader.pid, 'SIGKILL');
  await see('#events', `${leader.id} is down`);
  await see('#health', /leads in term \d+ · 4 of 5/);
  await see('#source', new RegExp(`Live from (?!${leader.id})`));
  const [newest] = await offsets();
  await page.waitForFunction((old) => parseInt(document.querySelector('#messages small').textContent.slice(1), 10) > old + 10, newest);
  const shown = await offsets();
  assert.deepEqual(shown, shown.map((_, row) => shown[0] - row));
  await page.emulateMedia({ colorScheme: 'dark' });
  await picture('failover');
  console.log(`kill -9 of ${leader.id}, which led and served the page: the messages go on without a gap`);

  await page.setViewportSize({ width: 360, height: 740 });
  await page.emulateMedia({ colorScheme: 'light' });
  await chooseTopic(topic);
  await enter('Message text', 'after the failover');
  await see('#messages li', 'after the failover');
  await enter('New topic', 'x'.repeat(201));
  await see('#create output', '1 to 200');
  assert.deepEqual(await offsets(), [1, 0]);
  assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), 'the page scrolls sideways');
  await picture('phone');

  for (const node of nodes.filter((other) => other !== leader).slice(0, 2)) process.kill(node.pid, 'SIGKILL');
  await see('#health', 'No majority · 2 of 5');
  assert.equal(await page.locator('#source').textContent(), 'Waiting for a majority…');
  await page.emulateMedia({ colorScheme: 'dark' });
  await picture('no-majority');
  assert.deepEqual(errors, []);
  console.log(`the page fits a phone, and shows a lost majority; pictures are in ${join(process.cwd(), 'target', 'pictures')}`);
} catch (failure) {
  await picture('failure');
  throw failure;
} finally {
  await browser.close();
}
