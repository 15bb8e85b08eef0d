// The sections of the UI, and which of them the token allows.
import { can, canOn, isManager } from '../lib/session.js';

/**
 * Each entry is a heading, or a link with its label, path, icon, visibility check, and the key that follows "g".
 * @type {(string | [string, string, import('./icons.js').IconName, () => boolean, string])[]}
 */
export const NAVIGATION = [
  ['Overview', '/', 'overview', () => can('read-job') || canOn('Node', 'read'), 'o'],
  ['Jobs', '/jobs', 'jobs', () => can('list-jobs') || can('read-job'), 'j'],
  ['Allocations', '/allocations', 'allocations', () => can('read-job'), 'a'],
  ['Evaluations', '/evaluations', 'evaluations', () => can('read-job'), 'e'],
  ['Variables', '/variables', 'variables', () => true, 'v'],
  ['Storage', '/storage', 'storage', () => can('host-volume-read') || can('csi-list-volume'), 'r'],
  'Cluster',
  ['Topology', '/topology', 'topology', () => canOn('Node', 'read'), 't'],
  ['Clients', '/clients', 'clients', () => canOn('Node', 'read'), 'c'],
  ['Node pools', '/node-pools', 'pools', () => canOn('NodePool', 'read'), 'p'],
  ['Servers', '/servers', 'servers', () => canOn('Node', 'read'), 's'],
  ['Administration', '/administration', 'access', isManager, 'm'],
];

/** Throws like need(). */
export function allowedNavigation() {
  return NAVIGATION.filter(entry => typeof entry === 'string' || entry[3]());
}
