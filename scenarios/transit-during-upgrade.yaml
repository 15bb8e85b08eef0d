# Vault is to wrap the root keys, but one server runs a release that cannot read such keys. No key is created until it
# is upgraded (WRAPPED).
name: transit-during-upgrade
about: >
  A leader leaves fields that older servers do not know out of its own proposals. A root key without its encrypted
  wrapping key would be lost for ever, together with all that it encrypts.
cluster: {servers: 3, vault: true, transit: true, level: 3}
timeline:
  - {at: 5s, upgrade: 2 random servers, level: 0, each: 3s}
  - {at: 20s, operator: "var put app/first word=one", exit: 1}
  - {at: 90s, upgrade: servers, level: 0, each: 4s}
  - {at: 115s, operator: "var put app/first word=one"}
until: 120s
require: [a command of a newer level was written]
