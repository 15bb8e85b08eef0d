# A generated operator runs jobs with deployments and volumes under faults, and compares the API's views of them.
name: generated-api-operations
about: All reads of one state must agree, each write must show its effect, and a volume in use must not be deleted.
include: [parts/api.yaml, parts/api-faults.yaml]
cluster: {servers: 3, clients: 2}
api: {steps: 200, features: [operations]}
