// Draws the job lanes. The upper part shows versions and a bar per deployment. The lower part shows allocation counts,
// with marks on the baseline.

for (const job of run.jobs) {
  const [at, wanted, running, healthy] = [job.at, job.wanted, job.running, job.healthy].map(unpack);
  job.counts = at.map((from, i) => ({ from, wanted: wanted[i], running: running[i], healthy: healthy[i] }));
  job.most = job.counts.reduce((most, one) => Math.max(most, one.wanted, one.running), 1);
  job.marks = job.marks.map(([at, kind, text]) => ({ at, kind, text }));
  job.deployments = [];
  for (const mark of job.marks) {
    const open = job.deployments.findLast(one => one.end === "");
    if (mark.kind === "deployment") job.deployments.push({ from: mark.at, to: run.end, end: "", text: mark.text });
    else if (open && ["successful", "failed", "cancelled"].includes(mark.kind)) Object.assign(open, { to: mark.at, end: mark.kind, text: mark.text });
  }
}

/** The symbol and colour of each mark on the baseline. */
const jobSigns = {
  "restart": ["triangle", "candidate"], "task-failed": ["cross", "fell"], "unhealthy": ["dot", "fell"], "blocked": ["square", "candidate"],
  "drain": ["diamond", "paused"], "drained": ["open diamond", "paused"],
};
function drawSign(g, sign, at, y, style) {
  g.strokeStyle = g.fillStyle = style;
  g.lineWidth = 1.8;
  g.beginPath();
  if (sign === "cross") {
    g.moveTo(at - 3.5, y - 3.5); g.lineTo(at + 3.5, y + 3.5); g.moveTo(at + 3.5, y - 3.5); g.lineTo(at - 3.5, y + 3.5);
    return g.stroke();
  }
  if (sign === "dot") g.arc(at, y, 3.2, 0, 7);
  else if (sign === "square") g.rect(at - 3, y - 3, 6, 6);
  else if (sign === "triangle") { g.moveTo(at, y - 4.5); g.lineTo(at + 4, y + 3); g.lineTo(at - 4, y + 3); }
  else { g.moveTo(at, y - 4); g.lineTo(at + 4, y); g.lineTo(at, y + 4); g.lineTo(at - 4, y); }
  g.closePath();
  if (sign === "open diamond") { g.fillStyle = colour.card; g.fill(); g.stroke(); } else g.fill();
}

function drawJobCounts(g, job, base, height) {
  const first = Math.max(lowerBound(job.counts, view.from, one => one.from) - 1, 0);
  const counts = job.counts.slice(first, lowerBound(job.counts, view.to, one => one.from));
  counts.forEach((one, i) => {
    const left = Math.round(Math.max(x(one.from), lane.margin));
    const width = Math.round(Math.min(x(counts[i + 1] ? counts[i + 1].from : end), view.width)) - left;
    const [running, healthy] = [one.running, one.healthy].map(count => count / job.most * height);
    g.globalAlpha = .22;
    g.fillStyle = colour.held;
    g.fillRect(left, base - healthy, width, healthy);
    g.globalAlpha = .5;
    g.fillStyle = colour.candidate;
    g.fillRect(left, base - running, width, running - healthy);
  });
  g.globalAlpha = .7;
  drawLine(g, counts.map(one => [one.from, one.wanted]), base - height, height, job.most, colour.dim, true, false);
  g.globalAlpha = 1;
}

/** Returns a label such as "v3", or an empty string for an unchanged job or a periodic launch. */
function versionLabel(mark) {
  if (mark.kind === "stop") return "stop";
  const number = /\(version (\d+)\)$/.exec(mark.text);
  if (number) return `v${number[1]}${mark.text.startsWith("is rolled back") ? " rollback" : ""}`;
  return /^is launched|\(unchanged\)$/.test(mark.text) ? "" : "v0";
}

function drawJob(g, job, top) {
  const base = top + lane.job - 6, bar = top + 13;
  drawJobCounts(g, job, base, lane.job - 26);
  for (const one of job.deployments) {
    if (!inSight(one.from, one.to)) continue;
    const left = Math.max(x(one.from), lane.margin);
    g.fillStyle = colour[{ "successful": "held", "failed": "fell", "cancelled": "down", "": "accent" }[one.end]];
    g.fillRect(left, bar, Math.max(Math.min(x(one.to), view.width) - left, 2), 4);
  }
  const marks = job.marks.filter(mark => inSight(mark.at, mark.at));
  const versions = marks.filter(mark => mark.kind === "version" || mark.kind === "stop");
  g.font = `10.5px ${css("--sans")}`;
  g.fillStyle = colour.ink;
  versions.forEach((mark, i) => {
    const at = x(mark.at), room = (versions[i + 1] ? x(versions[i + 1].at) : view.width) - at - 4, label = versionLabel(mark);
    g.fillRect(at - .5, top + 3, 1, 14);
    if (g.measureText(label).width <= room) g.fillText(label, at + 3, top + 7.5);
  });
  g.font = `12px ${css("--sans")}`;
  for (const mark of marks) {
    if (mark.kind === "progress") drawSign(g, "dot", x(mark.at), bar + 2, colour.accent);
    const sign = jobSigns[mark.kind];
    if (sign) drawSign(g, sign[0], x(mark.at), base, colour[sign[1]]);
  }
}

function drawJobs(g) {
  g.textAlign = "left";
  run.jobs.forEach((job, i) => {
    const top = places.jobs[i];
    g.fillStyle = colour.faint;
    g.fillRect(0, top + lane.job - .5, view.width, 1);
    g.fillStyle = colour.ink;
    g.fillText(fitted(g, job.name, lane.margin - 22), 16, top + lane.job / 2 - 6);
    g.fillStyle = colour.dim;
    g.font = `10.5px ${css("--sans")}`;
    g.fillText(fitted(g, "up to " + counted(job.most, "alloc"), lane.margin - 22), 16, top + lane.job / 2 + 8);
    g.font = `12px ${css("--sans")}`;
  });
  clip(g, places.height, () => run.jobs.forEach((job, i) => drawJob(g, job, places.jobs[i])));
}

/** Returns the tooltip lines for a point in a job's lane: the counts at that time and the nearby marks. */
function jobTip(job, px) {
  const at = timeAt(px), most = 8;
  const counts = lastAt(job.counts, at, one => one.from) || { wanted: 0, running: 0, healthy: 0 };
  const near = job.marks.filter(mark => Math.abs(x(mark.at) - px) <= 6);
  const during = job.deployments.filter(one => one.from <= at && at <= one.to && !near.some(mark => mark.text === one.text));
  return [job.name, `${counts.wanted} wanted, ${counts.running} running, ${counts.healthy} serving`,
    ...near.slice(0, most).map(mark => `${clock(mark.at)} ${mark.text}`), near.length > most ? `and ${near.length - most} more` : "",
    ...during.map(one => `${clock(one.from)} to ${clock(one.to)} ${one.text}`)];
}
