import js from '@eslint/js';
import globals from 'globals';

// The console's scripts run in a browser, and all others in Node.js.
export default [
  js.configs.recommended,
  { files: ['src/**'], languageOptions: { globals: globals.browser } },
  { ignores: ['src/**'], languageOptions: { globals: globals.node } },
];
