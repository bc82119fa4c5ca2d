// types.js: writes the TypeScript types of the API's replies, so that the type checker holds the pages to openapi.yaml and the CRDs.
import {mkdirSync, writeFileSync} from 'node:fs';
import openapiTS, {astToString} from 'openapi-typescript';
import {wholeDescription} from './openapi.js';

const folder = new URL('../../../../build/console/', import.meta.url);
mkdirSync(folder, {recursive: true});
writeFileSync(new URL('api.d.ts', folder), astToString(await openapiTS(JSON.stringify(wholeDescription()))));
