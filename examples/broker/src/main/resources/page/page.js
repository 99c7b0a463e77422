// The page polls every node for its status, so it keeps working if the node that served it fails.
// Text from the broker is inserted only as text nodes, to prevent cross-site scripting.
const POLL_MILLIS = 500;
const STATUS_TIMEOUT_MILLIS = 3000;
const CALL_TIMEOUT_MILLIS = 15000;
const CALL_ATTEMPTS = 4;
const RATE_MILLIS = 3000;
const MAX_ROWS = 50;
const MAX_TEXT = 2000;

const statuses = new Map(); // by URL; null while the node does not answer
const facts = new Map(); // the last event about each subject
const topicRows = new Map(); // by topic id
const producers = new Map(); // by topic id
let view = null; // the status of the best informed node
let feed = null; // the chosen topic, its position and its stream

const byId = (id) => document.getElementById(id);
const count = (number) => Math.round(number).toLocaleString();
const clock = (millis) => new Date(Number(millis)).toLocaleTimeString();
const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
const answers = () => [...statuses.values()].filter(Boolean);
const endOf = (status, id) => Number(status.topics.find((topic) => topic.topicId === id)?.endOffset ?? 0);
const newestEnd = (id) => Math.max(0, ...answers().map((status) => endOf(status, id)));

function element(tag, className, ...children) {
  const made = Object.assign(document.createElement(tag), { className });
  made.append(...children);
  return made;
}

function show(target, text, className = '') {
  if (target.textContent !== text) target.textContent = text; // a screen reader announces each write
  target.className = className;
}

function prepend(list, row) {
  list.prepend(row);
  list.children[MAX_ROWS]?.remove();
}

function bestUrl() {
  const live = [...statuses].filter(([, status]) => status);
  return (live.find(([, status]) => status.ready) ?? live[0])?.[0] ?? location.origin;
}

async function watch(url) {
  statuses.set(url, null);
  for (;;) {
    const status = await fetch(`${url}/v1/Status`, { signal: AbortSignal.timeout(STATUS_TIMEOUT_MILLIS) })
      .then((response) => (response.ok ? response.json() : null))
      .catch(() => null);
    statuses.set(url, status);
    for (const member of status?.members ?? []) {
      if (member.url && !statuses.has(member.url)) watch(member.url);
    }
    await sleep(POLL_MILLIS);
  }
}

/** Adds an event when the text about a subject changes. */
function note(subject, text, className, ...prefix) {
  const isNews = facts.has(subject) ? facts.get(subject) !== text : subject === 'leader' || className === 'bad';
  facts.set(subject, text);
  if (isNews) prepend(byId('events'), element('li', className, element('small', '', clock(Date.now())), ...prefix, text));
}

function render() {
  const best = answers().sort((a, b) => Boolean(b.leader) - Boolean(a.leader) || b.term - a.term)[0];
  view = best ?? view;
  if (!view) return;
  const nodes = view.members.map((member) => {
    const status = answers().find((answer) => answer.node === member.node);
    return { id: member.node, status, up: Boolean(status || (best && member.connected)) };
  });
  const up = nodes.filter((node) => node.up);
  const leader = up.find((node) => node.id === view.leader)?.id;
  let summary = `${leader} leads in term ${view.term}`;
  if (!leader) summary = up.length > nodes.length / 2 ? 'Electing a leader' : 'No majority';
  if (!best) summary = 'No node answers';
  const health = up.length === nodes.length ? 'good' : 'warn';
  show(byId('health'), `${summary} · ${up.length} of ${nodes.length} nodes up`, leader ? health : 'bad');
  for (const node of nodes) note(`node ${node.id}`, `${node.id} is ${node.up ? 'back' : 'down'}`, node.up ? '' : 'bad');
  note('leader', summary, leader ? 'good' : 'warn');
  byId('nodes').replaceChildren(...nodes.map((node) => nodeCard(node, leader)));
  renderTopics();
  follow(up.length > nodes.length / 2);
}

function nodeCard({ id, status, up }, leader) {
  let [role, className] = id === leader ? ['leader', 'good'] : ['follower', ''];
  if (status && !status.ready && id !== leader) [role, className] = ['not ready', 'warn'];
  if (!up) [role, className] = ['down', 'bad'];
  let lines = [up ? 'not reached by this browser' : 'no answer'];
  if (status) {
    const lag = view.members.reduce((sum, { node }) => {
      const members = answers().find((answer) => answer.node === node)?.members ?? [];
      return sum + Number(members.find((member) => member.node === id)?.lag ?? 0);
    }, 0);
    const led = view.topics.filter((topic) => topic.leader === id).length;
    lines = [`term ${status.term} · lag ${count(lag)}`, `leads ${led} ${led === 1 ? 'topic' : 'topics'}`];
  }
  return element('li', className, element('strong', '', id), ` ${role}`, ...lines.map((line) => element('small', '', line)));
}

/** Updates the topic rows in place, to preserve the keyboard focus. */
function renderTopics() {
  for (const [id, row] of topicRows) {
    if (view.topics.some((topic) => topic.topicId === id)) continue;
    row.item.remove();
    topicRows.delete(id);
    if (feed?.topicId === id) choose(null);
  }
  if (!feed && view.topics.length) choose(view.topics[0]);
  view.topics.forEach((topic, index) => {
    const row = topicRows.get(topic.topicId) ?? addTopicRow(topic, index);
    const end = Math.max(newestEnd(topic.topicId), Number(topic.endOffset));
    const lead = topic.leader ? `${topic.leader} leads in term ${topic.term}` : 'no leader';
    if (topic.leader) note(topic.topicId, `: ${lead}`, '', 'Topic ', element('bdi', '', topic.topic));
    row.button.setAttribute('aria-pressed', feed?.topicId === topic.topicId);
    show(row.rate, `${count(rate(row.samples, end))} / s`);
    row.details.replaceChildren(
      element('small', '', `${count(end - topic.startOffset)} stored · ${lead}`),
      ...topic.subscriptions.map((group) => element('small', '',
        group.push ? 'push ' : 'group ', element('bdi', '', group.subscription), ` · lag ${count(group.lag)}`)));
  });
}

function addTopicRow(topic, index) {
  const row = { rate: element('span', ''), details: element('span', 'details'), samples: [] };
  const name = element('strong', '', element('bdi', '', topic.topic));
  row.button = element('button', '', element('span', 'row', name, row.rate), row.details);
  row.button.onclick = () => {
    choose(topic);
    render();
  };
  row.item = element('li', '', row.button);
  byId('topics').insertBefore(row.item, byId('topics').children[index] ?? null);
  topicRows.set(topic.topicId, row);
  return row;
}

function rate(samples, end) {
  const now = performance.now();
  samples.push({ at: now, end });
  while (now - samples[0].at > RATE_MILLIS) samples.shift();
  return Math.max(0, end - samples[0].end) * 1000 / Math.max(POLL_MILLIS, now - samples[0].at);
}

function choose(topic) {
  feed?.stream?.close();
  feed = topic && { topic: topic.topic, topicId: topic.topicId, offset: 0, stream: null };
  show(byId('chosen'), topic?.topic ?? '');
  show(byId('source'), '');
  show(byId('publish').querySelector('output'), '');
  byId('messages').replaceChildren();
}

/** Keeps one stream open, and resumes it on another node when its node fails. */
function follow(hasMajority) {
  const listed = view.topics.find((topic) => topic.topicId === feed?.topicId);
  if (!listed) return;
  if (byId('pause').checked) return disconnect('Paused');
  if (!hasMajority) return disconnect('Waiting for a majority…');
  if (feed.stream && !statuses.get(feed.url)) disconnect('Reconnecting…');
  if (feed.stream) return;
  const offset = Math.max(feed.offset, Number(listed.startOffset), listed.endOffset - MAX_ROWS);
  feed.url = bestUrl();
  feed.stream = new EventSource(`${feed.url}/v1/Follow?${new URLSearchParams({ topic: feed.topic, topicId: feed.topicId, offset })}`);
  feed.stream.onerror = () => disconnect('Reconnecting…');
  feed.stream.onmessage = (event) => {
    const batch = JSON.parse(event.data);
    feed.offset = Number(batch.nextOffset);
    show(byId('source'), `Live from ${statuses.get(feed.url)?.node ?? feed.url}, newest first`);
    for (const message of batch.messages) prepend(byId('messages'), messageRow(message));
  };
}

function disconnect(reason) {
  feed.stream?.close();
  feed.stream = null;
  show(byId('source'), reason);
}

function messageRow({ offset, timestamp, text, data, attributes }) {
  const cut = (whole) => (whole.length > MAX_TEXT ? `${whole.slice(0, MAX_TEXT)}…` : whole);
  const labels = [`#${offset}`, clock(timestamp), ...(data ? ['base64'] : []), ...Object.entries(attributes).map((pair) => pair.join('='))];
  return element('li', '', element('small', '', cut(labels.join(' · '))), element('bdi', '', cut(text ?? data ?? '')));
}

/** Calls the broker, and retries if there is no response. All of the page's calls are safe to retry. */
async function call(method, request) {
  for (let attempt = 0; attempt < CALL_ATTEMPTS; attempt++) {
    const options = { method: 'POST', body: JSON.stringify(request), signal: AbortSignal.timeout(CALL_TIMEOUT_MILLIS) };
    const response = await fetch(`${bestUrl()}/v1/${method}`, options).catch(() => null);
    if (response?.ok) return response.json();
    if (response && response.status !== 503) throw new Error(`Refused: ${(await response.json()).error}`);
    await sleep(2 * POLL_MILLIS);
  }
  throw new Error('No answer from the cluster. The request may still be applied.');
}

function onSubmit(id, action) {
  const [input, , output] = byId(id).elements;
  byId(id).onsubmit = async (event) => {
    event.preventDefault();
    if (input.readOnly) return;
    input.readOnly = true;
    show(output, 'Sending…');
    try {
      show(output, await action(input.value), 'good');
      input.value = '';
    } catch (failure) {
      show(output, failure.message, 'bad');
    }
    input.readOnly = false;
  };
}

onSubmit('create', async (topic) => {
  choose(await call('CreateTopic', { topic }));
  return 'The topic is ready.';
});

onSubmit('publish', async (text) => {
  if (!feed) throw new Error('Create a topic first.');
  const { topic, topicId } = feed;
  const { producer, sequence } = producers.get(topicId)
    ?? { producer: `page-${crypto.getRandomValues(new Uint32Array(3)).join('-')}`, sequence: 0 };
  producers.delete(topicId); // after a failure the next sequence is unknown
  const { offset } = await call('Publish', { topic, producer, sequence, messages: [{ text }] });
  producers.set(topicId, { producer, sequence: sequence + 1 });
  return `Published as #${offset}.`;
});

watch(location.origin);
setInterval(render, POLL_MILLIS / 2);
