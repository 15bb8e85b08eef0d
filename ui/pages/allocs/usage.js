// Live usage against the limit, as a cell of a list of allocations. Each allocation costs a request to its client, so
// only rows on the screen are polled, slowly and a few at a time.
import { path, request } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, megahertz } from '../../lib/format.js';
import { redraw, whileShown } from '../../lib/store.js';

const POLL_MS = 10000;
const TIMEOUT_MS = 5000;
const MOST_REQUESTS = 2;

/** @param {Usage} usage */
export function memoryInUse({ MemoryStats }) {
  return MemoryStats.RSS || MemoryStats.Usage;
}

/** @param {string} target @param {Query} [parameters] */
async function readBriefly(target, parameters) {
  return (await request(target, parameters, { signal: /** @type {any} */ (AbortSignal).timeout(TIMEOUT_MS) })).json();
}

class Meter {
  /** @param {Alloc} alloc */
  constructor(alloc) {
    this.alloc = alloc;
    this.resources = alloc.AllocatedResources;
    /** @type {Usage | undefined} */
    this.usage = undefined;
    this.error = '';
    this.due = 0;
    /** @type {Set<Element>} */
    this.onScreen = new Set();
    this.observer = new IntersectionObserver(entries => {
      for (const { target, isIntersecting } of entries) this.onScreen[isIntersecting ? 'add' : 'delete'](target);
      pollDueMeters();
    });
    // Observing an element again has no effect.
    this.watch = (/** @type {Element} */ element) => this.observer.observe(element);
    this.timer = setInterval(pollDueMeters, POLL_MS / 4);
    meters.add(this);
  }

  async poll() {
    const { ID, Namespace: namespace } = this.alloc;
    this.due = Infinity;
    try {
      if (!this.resources)
        this.resources = (await readBriefly('/v1/allocations', { prefix: ID, namespace, resources: true, task_states: false }))[0]
          ?.AllocatedResources;
      this.usage = (await readBriefly(path`/v1/client/allocation/${ID}/stats`)).ResourceUsage;
      this.error = '';
    } catch (error) {
      this.usage = undefined;
      this.error = /** @type {Error} */ (error).message;
    }
    this.due = performance.now() + POLL_MS;
    redraw();
  }

  stop() {
    clearInterval(this.timer);
    this.observer.disconnect();
    meters.delete(this);
  }
}

/** @type {Set<Meter>} */
const meters = new Set();
let requests = 0;

function pollDueMeters() {
  if (document.hidden) return;
  const due = [...meters].filter(meter => meter.onScreen.size > 0 && meter.due <= performance.now());
  for (const meter of due.sort((a, b) => a.due - b.due).slice(0, MOST_REQUESTS - requests)) {
    requests++;
    meter.poll().then(() => {
      requests--;
      pollDueMeters();
    });
  }
}

/** @param {Meter} meter @param {'cpu' | 'memory'} resource */
function reading({ usage, resources, error }, resource) {
  if (!usage || !resources) return h('span.muted', { title: error }, error ? 'no data' : '…');
  const tasks = Object.values(resources.Tasks);
  const [used, limits, format] = resource === 'cpu'
    ? [usage.CpuStats.TotalTicks, tasks.map(task => task.Cpu.CpuShares), megahertz]
    : [memoryInUse(usage), tasks.map(({ Memory }) => Math.max(Memory.MemoryMB, Memory.MemoryMaxMB ?? 0) * 2 ** 20), bytes];
  const limit = limits.reduce((sum, one) => sum + one, 0);
  const percent = 100 * used / Math.max(1, limit);
  return [h('span', format(used), h('span.muted', ` of ${format(limit)}`)),
    h('span.bar', h(percent > 90 ? 'span.warn' : 'span.busy', { style: { width: `${Math.min(100, percent)}%` } }))];
}

/** @param {Alloc} alloc a row of any list of allocations @param {'cpu' | 'memory'} resource */
export function usageCell(alloc, resource) {
  if (alloc.ClientStatus !== 'running' || alloc.Serving === 'node-unreachable') return h('span.muted', '–');
  const meter = whileShown(`usage ${alloc.ID}`, () => new Meter(alloc));
  return h('span.usage', { key: alloc.ID, updated: meter.watch }, reading(meter, resource));
}
