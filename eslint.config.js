import js from '@eslint/js';
import {defineConfig} from 'eslint/config';
import globals from 'globals';
import ts from 'typescript-eslint';

export default defineConfig(
  {ignores: ['build/', '.cache/', '.run/']},
  js.configs.recommended,
  {files: ['**/*.js'], languageOptions: {globals: globals.node}},
  {files: ['e2e/console/**'], languageOptions: {globals: globals.browser}}, // some functions run in the page
  {
    files: ['**/*.ts', '**/*.tsx'],
    extends: [ts.configs.recommendedTypeChecked],
    languageOptions: {parserOptions: {projectService: true}},
    rules: {'@typescript-eslint/explicit-function-return-type': ['error', {allowExpressions: true}]},
  },
);
