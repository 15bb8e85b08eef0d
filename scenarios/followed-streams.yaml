# An operator reads and follows rotated task logs, agent logs and events, through a server and on the client.
name: followed-streams
about: >
  A stream must start where it was asked to, cross from one log file to the next without a gap or a repeat, and send each
  reader only what that reader has asked for.
cluster: {servers: 1, clients: 1}
tasks:
  hello: {prints: tick, prints_every: 1s}
  rotated:
    writes:
      alloc/logs/hello.stdout.0: "first file\n"
      alloc/logs/hello.stdout.1: "second\n"
      alloc/logs/hello.stdout.2: "the third file\n"
      alloc/logs/hello.stderr.9: "nine\n"
      alloc/logs/hello.stderr.10: "ten\n"
      alloc/logs/hello2.stdout.3: "another task\n"
timeline:
  - {at: 22s, run: jobs/hello.nomad}
  - {at: 22s, run: jobs/hello.nomad, id: rotated}
  - {at: 34s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' rotated", keep: rotated}
  - {at: 34s, operator: "job allocs -t '{{range .}}{{.ID}}{{end}}' hello", keep: hello}
  - {at: 35s, operator: "alloc logs ${rotated}", matches: '^first file\nsecond\nthe third file\n$'}
  - {at: 35s, operator: "alloc logs -stderr ${rotated}", on: client-1, matches: '^nine\nten\n$'}
  - {at: 35s, operator: "alloc logs -tail -c 18 ${rotated}", matches: '^nd\nthe third file\n$'}
  - {at: 35s, operator: "alloc logs -tail -c 900 ${rotated}", matches: '^first file\nsecond\nthe third file\n$'}
  - {at: 35s, operator: "alloc logs -f -stdout ${rotated}", for: 3s, matches: '^first file\nsecond\nthe third file\n$'}
  - at: 35s
    operator: operator api /v1/client/fs/logs/${rotated}?task=hello&type=stdout&plain=true&offset=13
    matches: '^cond\nthe third file\n$'
  - at: 35s
    operator: operator api /v1/client/fs/logs/${rotated}?task=hello&type=stdout&offset=11
    says: ['"Offset":7,', '"Offset":15,', hello.stdout.1, hello.stdout.2]
    omits: hello.stdout.0
  - at: 35s
    operator: operator api /v1/client/fs/stream/${rotated}?path=alloc/logs/hello.stdout.2&origin=end&offset=5&follow=false
    says: '"Data":"ZmlsZQo="'  # "file\n"
  # Two readers of one log, of whom one leaves early. An idle stream gets a heartbeat.
  - {at: 36s, operator: "alloc logs -f -stdout -tail -c 5 ${hello}", for: 3s, matches: '^(tick\n){2,5}$'}
  - {at: 36s, operator: "alloc logs -f -stdout -tail -c 5 ${hello}", for: 10s, matches: '^(tick\n){9,12}$'}
  - at: 36s
    for: 13s
    operator: operator api /v1/client/fs/logs/${rotated}?task=hello&type=stdout&follow=true&origin=end&offset=0
    matches: '^\{\}\s*$'
  # Each monitor has its own level, which may be below the agent's.
  - {at: 37s, operator: monitor -log-level=DEBUG, for: 12s, says: ["[DEBUG]", configuration reloaded]}
  - {at: 37s, operator: monitor -log-level=ERROR, for: 12s, omits: ["[DEBUG]", "[INFO]"]}
  - {at: 37s, operator: monitor -log-level=INFO -json, on: client-1, for: 12s, says: '"@message":"configuration reloaded"'}
  - {at: 37s, operator: monitor -log-level=INFO, for: 1s, omits: configuration reloaded}
  - {at: 39s..44s, reload: servers + clients}
  - {at: 45s, operator: var put app/before word=one}
  - {at: 46s, operator: var put app/middle word=two}
  - {at: 47s, operator: operator api /v1/var/app/middle, matches: '"ModifyIndex":(\d+)', keep: index}
  - at: 48s
    for: 36s
    operator: operator api /v1/event/stream?topic=Variable&index=${index}
    matches: '^[^\n]*app/middle[^\n]*\n[^\n]*app/after[^\n]*\n\{\}\n$'
    omits: three
  - at: 48s
    for: 10s
    on: client-1
    operator: operator api /v1/event/stream?topic=Job:hello&topic=Allocation:hello&index=${index}
    says: [JobDeregistered, AllocationUpdated]
    omits: [rotated, app/after]
  - {at: 49s..52s, operator: var put app/after word=three}
  - {at: 50s, operator: "alloc logs -f -stdout -tail -c 5 ${hello}", for: 20s, matches: '^(tick\n){3,6}$'}
  - {at: 52s, operator: "operator api -X PUT /v1/client/allocation/${hello}/signal", input: '{"Signal": "SIGNONE"}', says: invalid signal}
  - {at: 52s, operator: "operator api -X PUT /v1/client/allocation/${hello}/restart", input: '{"TaskName": "none"}', says: Could not find}
  - {at: 52s, operator: "operator api /v1/client/allocation/${hello}/gc", says: not eligible}
  - {at: 53s, stop: hello}
  - {at: 53s, stop: rotated}
  - {at: 64s, restart: client-1}
  - {at: 74s, operator: "alloc logs ${rotated}", matches: '^first file\nsecond\nthe third file\n$'}
  - {at: 75s, operator: "operator api /v1/client/allocation/${rotated}/gc"}
  - {at: 78s, operator: "alloc logs ${rotated}", exit: 1, says: garbage collected}
until: 86s
require: [a job was stopped]
