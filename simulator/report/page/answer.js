// Lays out the answer of a rehearsal (simulator/tools/rehearse/answer_page.cpp). All text goes into text nodes.
"use strict";

const answer = JSON.parse(document.getElementById("answer").textContent);
const tones = { held: "good", failed: "bad", unproven: "warn" };
const maxRows = 20;

// `what` is a tag with optional classes, such as "p.dim". Children that are empty or false are left out.
function make(what, ...children) {
  const [tag, ...classes] = what.split(".");
  const made = document.createElement(tag);
  made.classList.add(...classes);
  for (const child of children.flat(Infinity)) if (child) made.append(child);
  return made;
}

const capitalized = text => text.replace(/^(no|an) /, word => word[0].toUpperCase() + word.slice(1));
const bullets = texts => texts.length > 0 && make("ul", texts.map(text => make("li", text)));
const finding = (tone, label, ...text) => make("div.finding", make(`span.badge.${tone}`, label), make("span", text));

function titled(tag, title, ...content) {
  return content.flat(Infinity).some(Boolean) && [make(tag, title), content];
}

// Builds the content only when it is opened, because a survey may have thousands of rows.
function folded(title, content) {
  const details = make("details", make("summary", title));
  details.addEventListener("toggle", () => details.append(make("div", content())), { once: true });
  return details;
}

function firstAndRest(items, show, most = maxRows) {
  const rest = items.slice(most);
  return items.length > 0 && [show(items.slice(0, most)), rest.length > 0 && folded(`${rest.length} more`, () => show(rest))];
}

function table([headings, ...rows]) {
  const row = (tag, cells) => make("tr", cells.map(cell => make(tag, cell)));
  return firstAndRest(rows, some => make("div.scroll", make("table", row("th", headings), some.map(cells => row("td", cells)))));
}

function spanText(seconds) {
  if (seconds < 10) return `${Math.round(seconds * 10) / 10}s`;
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole}s` : `${Math.floor(whole / 60)}m${String(whole % 60).padStart(2, "0")}s`;
}

// Outage bars

function periodsOf(bar) {
  return bar.steps.map(([from, instances], i) => ({
    from, instances,
    to: i + 1 < bar.steps.length ? bar.steps[i + 1][0] : answer.length,
    state: instances >= bar.count ? "full" : instances > 0 ? "partial" : "none",
  })).filter((period, i) => period.to > period.from || i + 1 === bar.steps.length);
}

function barSummary(bar, periods) {
  const time = state => periods.filter(one => one.state === state).reduce((sum, one) => sum + one.to - one.from, 0);
  const last = periods[periods.length - 1];
  const parts = [];
  if (last.state === "none") parts.push("down until the end");
  else if (time("none") > 0) parts.push(`down for ${spanText(time("none"))}`);
  if (last.state === "partial") parts.push(`ends with ${last.instances} of ${bar.count}`);
  else if (time("partial") > 0) parts.push(`reduced for ${spanText(time("partial"))}`);
  if (bar.restarted > 0) parts.push(`${bar.restarted} restarted`);
  return make(time("none") > 0 ? "span.consequence" : "span", parts.join(", ") || "stays at its count");
}

function barRow(bar, end) {
  const periods = periodsOf(bar);
  const track = make("div.bar");
  for (const period of periods) {
    const width = (Math.min(period.to, end) - period.from) / end;
    const part = make(`span.${period.state}`, width > 0.09 && `${period.instances} of ${bar.count}`);
    part.title = `${spanText(period.from)} to ${spanText(period.to)}: ${period.instances} of ${bar.count} serve`;
    Object.assign(part.style, { left: `${100 * period.from / end}%`, width: `${100 * width}%` });
    track.append(part);
  }
  return [make("b", bar.name), track, barSummary(bar, periods)];
}

function axis(end) {
  const step = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800].find(one => end / one <= 7) || Math.ceil(end / 7 / 3600) * 3600;
  const ticks = make("div.axis");
  for (let at = 0; at < end * 0.95; at += step) ticks.appendChild(make("span", spanText(at))).style.left = `${100 * at / end}%`;
  return [make("span"), ticks, make("span.dim", end < answer.length && `then unchanged until ${spanText(answer.length)}`)];
}

// The axis ends soon after the last change. On an axis of ten minutes, most outages would be too thin to see.
function bars(all, most) {
  const drawn = all.filter(bar => bar.steps.length > 0);
  const lastChange = drawn.reduce((latest, bar) => Math.max(latest, bar.steps[bar.steps.length - 1][0]), 0);
  const end = Math.min(answer.length, Math.max(lastChange * 1.3, 5));
  return firstAndRest(drawn, some => make("div.bars", some.map(bar => barRow(bar, end)), axis(end)), most);
}

const legend = () => make("p.dim.legend", make("i.full"), "all instances serve", make("i.partial"), "some serve",
  make("i.none"), "none serves. Groups without a bar are not affected.");

// Sections

function sideEffects(details, tag) {
  const chain = links => make("div.chain", links.map((link, i) => [i > 0 && "→", make("span.link", link)]));
  const data = one => finding(one.lost ? "bad" : "warn", one.lost ? "LOST" : "LEFT BEHIND", one.text);
  return [
    titled(tag, "Chains", firstAndRest(details.chains, some => some.map(chain))),
    titled(tag, "Data", firstAndRest(details.data, some => some.map(data))),
    titled(tag, "Preempted", firstAndRest(details.preempted, bullets)),
    titled(tag, "Visitors", firstAndRest(details.visitors, bullets)),
  ];
}

const consequences = texts => texts.map(text => make("p.consequence", capitalized(text)));

// Returns the title, and what follows it.
function headline() {
  if (answer.survey) {
    const [, title, rest] = answer.survey.summary.match(/^([^.]*)\. ?(.*)/);
    return [title, make("p", rest)];
  }
  const { consequences: [worst, ...more], leader, rollouts, groups } = answer.story;
  const calm = answer.verdict === "unproven" ? "The rehearsal shows no outage, but may be too optimistic"
    : groups.length > 1 ? "No service has an outage" : "No group is affected";
  return [capitalized(worst || calm), consequences(more), [leader, ...rollouts].map(text => make("p", text))];
}

function header() {
  const tone = tones[answer.verdict] || "plain";
  const [title, ...rest] = headline();
  const cause = answer.story && answer.story.events.filter(([time]) => time === "0s").map(([, text]) => text).join("; ");
  return make(`header.${tone}`,
    finding(tone, answer.verdict.replace("-", " ").toUpperCase(), make("span.dim", `exit code ${answer.exit} · ${answer.heading}`)),
    cause && make("p.cause", `Rehearsed: ${cause}`), make("h1", title), rest);
}

function judgements() {
  const doubts = answer.doubts.filter(doubt => doubt.decisive).map(doubt => doubt.text);
  return [
    titled("h2", "Expectations", answer.expectations.map(one =>
      finding(tones[one.result.toLowerCase()], one.result, make("code", one.text), one.odds, one.why && `: ${one.why}`))),
    titled("h2", "Why the result may be too optimistic", bullets(doubts)),
    titled("h2", "Weaker than the baseline", firstAndRest(answer.weaker, bullets)),
  ];
}

function remedy({ changes, limits }) {
  const tone = changes.length === 0 ? "bad" : limits ? "warn" : "good";
  return make(`div.remedy.${tone}`, make("b", changes.length > 0 ? "Rehearsed remedy" : "No remedy"),
    firstAndRest(changes, bullets, 8), limits && make("p", limits));
}

const shellWord = word => /^[\w.=/-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

function weakSpot(loss) {
  const details = loss.details;
  return make("article.card",
    make("h3", `Loss of ${loss.what} `, loss.like && make("span.dim", `not simulated, like ${loss.like}`)),
    consequences(loss.consequences),
    details && [bars(details.bars, 5), sideEffects({ ...details, data: details.data.filter(one => !one.lost) }, "h4")],
    loss.remedy && remedy(loss.remedy),
    folded("Details", () => [details && table(details.groups),
      make("p", "To see this loss alone: ", make("code", `nomad operator rehearse -kill ${shellWord(loss.kill)}`))]));
}

function surveySections(survey) {
  const weak = survey.losses.filter(loss => loss.consequences.length > 0);
  const rows = survey.losses.map(loss => [loss.what, loss.consequences.length > 0 ? "weak spot" : "tolerated", loss.like ? `no, like ${loss.like}` : "yes"]);
  return {
    first: titled("h2", "Weak spots, worst first", weak.length > 0 && legend(), firstAndRest(weak, some => some.map(weakSpot))),
    last: titled("h2", "All losses", survey.remarks.map(text => make("p", text)), table([["Loss of", "Result", "Simulated"], ...rows])),
  };
}

function storySections(story) {
  const drawn = bars(story.bars, maxRows);
  return {
    first: [titled("h2", "Serving instances", drawn && [make("div.card", drawn), legend()]), sideEffects(story, "h2"),
      titled("h2", "What happens", table(story.events))],
    last: [titled("h2", "Affected groups", table(story.groups)), titled("h2", "New allocations", table(story.moves))],
  };
}

// The timeline's own verdict covers one run and knows no doubts, so it is hidden.
function timeline() {
  const frame = make("iframe");
  frame.title = "Timeline";
  frame.setAttribute("sandbox", "allow-scripts");
  frame.srcdoc = answer.timeline.replace("</style>", "#verdict { display: none; }</style>");
  return frame;
}

const sections = answer.survey ? surveySections(answer.survey) : storySections(answer.story);
document.title = `Rehearsal: ${answer.verdict.replace("-", " ")}`;
document.getElementById("page").append(make("div", header(), judgements(), sections.first,
  titled("h2", "Risks", bullets(answer.risks)),
  titled("h2", "Doubts that touch no expectation", bullets(answer.doubts.filter(doubt => !doubt.decisive).map(doubt => doubt.text))),
  titled("h2", "Assumptions", bullets(answer.assumptions)),
  sections.last,
  answer.timeline && titled("h2", "Raft and messages",
    folded(`Show the timeline of seed ${answer.story.seed}. Its clock includes the startup of the copy.`, timeline))));
document.documentElement.dataset.ready = "true";
