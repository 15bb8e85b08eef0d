// Restarts allocations in place and in batches, with the requests of `nomad job restart`. The browser tab drives it.
import { ApiError, get, path, put } from './api.js';
import { query } from './location.js';
import { redraw } from './store.js';

const POLL_MS = 500;
/** For groups without an `update` block, in nanoseconds. */
const DEFAULT_UPDATE = { MinHealthyTime: 10e9, HealthyDeadline: 300e9 };

/** @typedef {{alloc: Alloc, status: 'waiting' | 'restarting' | 'restarted' | 'skipped' | 'failed', detail: string}} Step */
/** @typedef {{job: Job, batches: Alloc[][]}} JobRestart */

/** @param {Alloc} alloc */
export function isRestartable(alloc) {
  return alloc.ClientStatus === 'running' && alloc.DesiredStatus === 'run' && !alloc.NextAllocation;
}

/**
 * Returns why the job must not be restarted now, or "". A deployment would replace the same allocations.
 * @param {{ID: string, Namespace: string}} job @param {Query} [parameters]
 */
export async function obstacleOf(job, parameters) {
  /** @type {Deployment | null} */
  const deployment = await get(path`/v1/job/${job.ID}/deployment`, { namespace: job.Namespace, ...parameters });
  const isActive = deployment && !['successful', 'failed', 'cancelled'].includes(deployment.Status);
  return isActive ? `the deployment of version ${deployment.JobVersion} is ${deployment.Status}` : '';
}

/**
 * Whether the restarted tasks run again. Throws if one has failed since.
 * @param {Alloc} before @param {Alloc} now
 */
function runsAgain(before, now) {
  if (now.DesiredStatus !== 'run' || !['running', 'pending'].includes(now.ClientStatus))
    throw new Error(now.DesiredStatus === 'run' ? `the allocation is ${now.ClientStatus}` : 'the allocation was stopped');
  return Object.entries(before.TaskStates ?? {}).filter(([, old]) => old.State === 'running').map(([name, old]) => {
    const task = now.TaskStates?.[name];
    if (task && (task.Failed || task.Restarts > old.Restarts + 1)) throw new Error(`task "${name}" failed after its restart`);
    return task && task.State !== 'pending' && task.StartedAt !== old.StartedAt;
  }).every(Boolean);
}

export class RollingRestart {
  /** @param {JobRestart[]} jobs They are restarted one after another. */
  constructor(jobs) {
    this.region = query('region');
    /** @type {{job: Job, steps: Step[]}[]} */
    this.batches = jobs.flatMap(({ job, batches }) => batches.map(batch =>
      ({ job, steps: batch.map(alloc => ({ alloc, status: /** @type {'waiting'} */ ('waiting'), detail: '' })) })));
    this.steps = this.batches.flatMap(batch => batch.steps);
    /** @type {'running' | 'complete' | 'failed' | 'cancelled'} */
    this.status = 'running';
    this.reason = '';
  }

  /** Allocations that are restarting go on, and no further ones begin. */
  cancel() {
    this.end('cancelled');
  }

  /** @param {RollingRestart['status']} status */
  end(status, reason = '') {
    if (this.status !== 'running') return;
    Object.assign(this, { status, reason });
    for (const step of this.steps) if (step.status === 'waiting') step.status = 'skipped';
    redraw();
  }

  async run() {
    for (const { job, steps } of this.batches) {
      const obstacle = await this.obstacleNow(job).catch(error => error.message);
      if (obstacle) this.end('failed', `${job.ID}: ${obstacle}`);
      if (this.status !== 'running') return;
      await Promise.all(steps.map(step => this.restart(job, step).catch(error => {
        Object.assign(step, { status: 'failed', detail: error.message });
        this.end('failed', `${step.alloc.Name}: ${error.message}`);
      }).finally(redraw)));
    }
    this.end('complete');
  }

  /** @param {Job} job */
  async obstacleNow(job) {
    const { region } = this;
    const current = await get(path`/v1/job/${job.ID}`, { namespace: job.Namespace, region });
    return current.JobModifyIndex === job.JobModifyIndex ? obstacleOf(job, { region }) : 'the job has changed';
  }

  /** @param {Alloc} alloc @returns {Promise<Alloc>} */
  read(alloc) {
    return get(path`/v1/allocation/${alloc.ID}`, { namespace: alloc.Namespace, region: this.region, health: true });
  }

  /** @param {Job} job @param {Step} step */
  async restart(job, step) {
    const before = await this.read(step.alloc);
    if (this.status !== 'running') return;
    if (!isRestartable(before)) {
      Object.assign(step, { status: 'skipped', detail: 'it no longer runs' });
      return;
    }
    step.status = 'restarting';
    redraw();
    await put(path`/v1/client/allocation/${before.ID}/restart`, { namespace: before.Namespace, region: this.region }, {});
    await this.waitUntilServing(job, step, before);
    Object.assign(step, { status: 'restarted', detail: '' });
  }

  /**
   * Waits as a deployment does: for `min_healthy_time` of serving, at most until `healthy_deadline`.
   * @param {Job} job @param {Step} step @param {Alloc} before
   */
  async waitUntilServing(job, step, before) {
    const update = job.TaskGroups.find(group => group.Name === before.TaskGroup)?.Update ?? DEFAULT_UPDATE;
    const deadline = performance.now() + update.HealthyDeadline / 1e6;
    let since = Infinity;
    for (;;) {
      await new Promise(done => setTimeout(done, POLL_MS));
      // An election or a lost connection is no failure of the allocation.
      const now = await this.read(before).catch(error => {
        if (!(error instanceof ApiError) || (error.status >= 400 && error.status < 500)) throw error;
      });
      if (now?.ClientStatus === 'complete' && now.DesiredStatus === 'run' && job.Type.endsWith('batch')) return;
      const state = !now ? 'no answer from the servers' : runsAgain(before, now) ? now.Serving : 'tasks not running';
      since = state === 'serving' ? Math.min(since, performance.now()) : Infinity;
      if (performance.now() - since >= update.MinHealthyTime / 1e6) return;
      step.detail = state?.replace(/[-_]/g, ' ') ?? '';
      if (state !== 'serving' && performance.now() > deadline) throw new Error(`it did not serve in time (${step.detail})`);
      redraw();
    }
  }
}
