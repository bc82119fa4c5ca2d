// bundle.js FILE: writes all files that the console serves as the C++ table of assets.hpp.
import {readFileSync, writeFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {gzipSync} from 'node:zlib';
import {buildSync} from 'esbuild';
import {wholeDescription} from './openapi.js';
import {runbookPages} from './runbook.js';

const worthCompressing = 2000; // bytes

/** @param {string} name @returns {string} */
const source = (name) => fileURLToPath(new URL(`../src/${name}`, import.meta.url));

/** @param {string} entry @param {import('esbuild').BuildOptions} options @returns {string} */
function bundled(entry, options = {}) {
  const {outputFiles} = buildSync({...options, entryPoints: [source(entry)], bundle: true, minify: true, target: 'es2022', write: false});
  return outputFiles.map((file) => file.text).join('');
}

/** @param {Buffer} bytes @returns {string} */
function literal(bytes) {
  const text = bytes.toString('latin1').replace(/[^ -~]|["\\?]/g, (c) => `\\${c.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return `{"${text}", ${String(bytes.length)}}`;
}

/** @param {string} path @param {string} type @param {string} text @returns {string} */
function row(path, type, text) {
  const bytes = Buffer.from(text);
  const gzip = bytes.length < worthCompressing ? '{}' : literal(gzipSync(bytes, {level: 9}));
  return `{"${path}", "${type}", ${literal(bytes)}, ${gzip}},\n`;
}

const runbook = runbookPages();
const licence = readFileSync(new URL('../../../../node_modules/preact/LICENSE', import.meta.url), 'utf8');
const script = bundled('main.tsx', {
  define: {RUNBOOK_PAGES: JSON.stringify([...runbook.keys()].join(' '))},
  banner: {js: `/* Contains Preact.\n${licence}*/`},
});
const rows = [
  row('/index.html', 'text/html; charset=utf-8', readFileSync(source('index.html'), 'utf8')),
  row('/static/icon.svg', 'image/svg+xml', readFileSync(source('icon.svg'), 'utf8')),
  row('/static/console.js', 'text/javascript; charset=utf-8', script),
  row('/static/console.css', 'text/css; charset=utf-8', bundled('style/all.css')),
  row('/api/v1/openapi.json', 'application/json', JSON.stringify(wholeDescription())),
  ...[...runbook].map(([name, html]) => row(`/static/runbook/${name}.json`, 'application/json', JSON.stringify({html}))),
];
writeFileSync(
  process.argv[2] ?? '',
  `#include "src/console/assets.hpp"
#pragma GCC diagnostic ignored "-Woverlength-strings"
std::span<const endstate::console::Asset> endstate::console::assets() {
static constexpr Asset all[] = {\n${rows.join('')}};
return all;
}\n`,
);
