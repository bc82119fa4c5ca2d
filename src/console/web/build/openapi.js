// The API's description as one document: openapi.yaml with the parts of the CRDs that it refers to.
import {readFileSync} from 'node:fs';
import {parse} from 'yaml';

const source = new URL('../../openapi.yaml', import.meta.url);

/** @param {URL} file @returns {unknown} */
const read = (file) => parse(readFileSync(file, 'utf8'));

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isObject = (value) => typeof value === 'object' && value !== null;

/** @param {string} reference @returns {unknown} */
function referred(reference) {
  const [file = '', pointer = ''] = reference.split('#/');
  const found = pointer.split('/').reduce((at, key) => (isObject(at) ? at[key] : undefined), read(new URL(file, source)));
  if (found === undefined) throw new Error(`openapi.yaml: nothing is at ${reference}`);
  return found;
}

/** Validation rules and defaults of a CRD are about what may be written. @param {unknown} value @returns {unknown} */
function inlined(value, isOfCrd = false) {
  if (Array.isArray(value)) return value.map((item) => inlined(item, isOfCrd));
  if (!isObject(value)) return value;
  if (typeof value.$ref === 'string' && !value.$ref.startsWith('#')) return inlined(referred(value.$ref), true);
  const kept = Object.entries(value).filter(([key]) => !key.startsWith('x-kubernetes-') && !(isOfCrd && key === 'default'));
  return Object.fromEntries(kept.map(([key, inner]) => [key, inlined(inner, isOfCrd)]));
}

/** @returns {unknown} */
export const wholeDescription = () => inlined(read(source));
