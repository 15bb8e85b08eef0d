// Renders the administration pages for ACL policies, roles, tokens and namespaces.
import { h } from '../../lib/dom.js';
import { toDate } from '../../lib/format.js';
import { url } from '../../lib/location.js';
import { capabilities, isManager } from '../../lib/session.js';
import { need } from '../../lib/store.js';
import { ago, badge, button, code, pageHeader, tabs, tags } from '../../parts/basics.js';
import { act, closeButton, openDialog } from '../../parts/dialog.js';
import { choiceField, codeField, flagField, setField } from '../../parts/draft-fields.js';
import { createButton, descriptionField, recordList, recordPage } from '../../parts/records.js';
import { emptyState, forbidden } from '../../parts/states.js';

/** @typedef {import('../../parts/drafts.js').Draft} Draft */

const EXAMPLE_RULES = `# A policy is "read", "write" or "deny". Names and paths may contain "*".
# Remove the "#" before the rules that you need.

namespace "default" {
  policy = "read"

  # Capabilities add to the policy.
  # capabilities = ["read-logs", "submit-job", "dispatch-job", "alloc-lifecycle", "alloc-exec"]

  # variables {
  #   path "shop/*" {
  #     capabilities = ["list", "read", "write", "destroy"]
  #   }
  # }
}

node {
  policy = "read"
}

# Submitting a job that mounts a host volume needs a rule for that volume.
# host_volume "shop-*" { policy = "write" }

# node_pool "*" { policy = "read" }
# agent { policy = "read" }
# operator { policy = "read" }
# plugin { policy = "read" }
`;

/** @param {{Name: string}[] | null | undefined} records */
function names(records) {
  return (records ?? []).map(record => record.Name);
}

/** @param {Draft} draft */
function policyChoices(draft) {
  return setField(draft, 'Policies', 'policies', names(need('/v1/acl/policies')));
}

/** @param {Token} token */
function showSecret(token) {
  openDialog('The token was created', () => h('div.form',
    h('p', 'Copy its secret ID now. This page does not show it again.'), code(token.SecretID),
    h('div.actions', navigator.clipboard &&
      button('Copy', () => act(() => navigator.clipboard.writeText(token.SecretID), 'Copied.'), 'primary'),
      closeButton('Close'))));
}

/** @param {Draft} draft */
function tokenFields(draft) {
  const isNew = !draft.opened.stored;
  return [
    h('div.columns',
      choiceField(draft, 'Type', 'type',
        [['client', 'Client: limited to its policies and roles'], ['management', 'Management: full access']]),
      isNew && choiceField(draft, 'Expires', 'expiry',
        [['', 'Never'], ['1h', 'In 1 hour'], ['8h', 'In 8 hours'], ['24h', 'In 24 hours']])),
    policyChoices(draft),
    setField(draft, 'Roles', 'roles', names(need('/v1/acl/roles'))),
    isNew && flagField(draft, 'Valid in all regions', 'global'),
  ];
}

/** @param {Token} token */
function ownTokenWarning({ AccessorID }) {
  return need('/v1/acl/token/self').AccessorID !== AccessorID ? ''
    : 'You are signed in with this token. If you delete it or take its rights away, you need another management token ' +
      'to get back in.';
}

/** @param {Token} token */
function expiry({ ExpirationTime }) {
  if (!ago(ExpirationTime)) return 'never';
  return toDate(ExpirationTime ?? '') < new Date() ? badge('expired') : ago(ExpirationTime);
}

/** @type {import('../../parts/records.js').RecordKind[]} */
const KINDS = [{
  noun: 'token', title: 'Tokens', page: '/administration/tokens', list: '/v1/acl/tokens', item: '/v1/acl/token',
  idField: 'AccessorID',
  columns: [
    ['Allows', token => token.Type === 'management' ? badge('everything', 'warn')
      : tags([...token.Policies ?? [], ...names(token.Roles)])],
    ['Accessor ID', token => h('code', token.AccessorID), 'wide'], ['Expires', expiry, 'roomy'],
  ],
  fields: tokenFields,
  values: token => ({ type: token.Type ?? 'client', expiry: '', policies: token.Policies ?? [], roles: names(token.Roles) }),
  body: (values, token) => ({
    Type: values.text('type'), Policies: values.all('policies'), Roles: values.all('roles').map(Name => ({ Name })),
    ...token ? {} : { Global: values.has('global'), ExpirationTTL: values.text('expiry') || undefined },
  }),
  consequence: 'Requests with this token will be denied. This cannot be undone.',
  danger: ownTokenWarning,
  created: showSecret,
}, {
  noun: 'policy', title: 'Policies', page: '/administration/policies', list: '/v1/acl/policies', item: '/v1/acl/policy',
  idField: 'Name',
  columns: [['Description', policy => policy.Description, 'main']],
  fields: draft => [descriptionField(draft), codeField(draft, 'Rules', 'rules')],
  values: policy => ({ rules: policy.Rules ?? EXAMPLE_RULES }),
  code: 'rules',
  body: values => ({ Description: values.text('description'), Rules: values.text('rules') }),
  consequence: 'Tokens and roles that have this policy lose its permissions.',
}, {
  noun: 'role', title: 'Roles', page: '/administration/roles', list: '/v1/acl/roles', item: '/v1/acl/role', idField: 'ID',
  columns: [['Description', role => role.Description, 'roomy'], ['Policies', role => tags(names(role.Policies))]],
  fields: draft => [descriptionField(draft), policyChoices(draft)],
  values: role => ({ policies: names(role.Policies) }),
  body: values => ({ Description: values.text('description'), Policies: values.all('policies').map(Name => ({ Name })) }),
  consequence: 'Tokens that have this role lose its policies.',
}, {
  noun: 'namespace', title: 'Namespaces', page: '/administration/namespaces', list: '/v1/namespaces', item: '/v1/namespace',
  idField: 'Name',
  columns: [['Description', namespace => namespace.Description, 'main']],
  fields: descriptionField,
  body: values => ({ Description: values.text('description') }),
  consequence: 'Only a namespace without running jobs, variables and volumes can be deleted.',
  isFixed: namespace => namespace.Name === 'default',
}];

/** @type {Page} */
export function administrationPage(params) {
  const hasAcls = Boolean(capabilities());
  const kind = KINDS.find(one => one.title.toLowerCase() === params.kind) ?? KINDS[hasAcls ? 0 : 3];
  if (!isManager()) return [pageHeader({ title: 'Administration' }), forbidden()];
  const isAvailable = hasAcls || kind.noun === 'namespace';
  if (params.id && isAvailable) return recordPage(kind, params.id);
  return [
    pageHeader({ title: 'Administration', actions: isAvailable && createButton(kind) }),
    tabs(KINDS.map(one => [one.title, url(one.page), one === kind])),
    isAvailable ? recordList(kind)
      : emptyState('ACLs are off',
        'Anyone who can reach this agent has full access. Set acl { enabled = true } to use tokens.', false, 'lock'),
  ];
}
