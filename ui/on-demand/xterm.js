// The terminal emulator. embed.py resolves both imports, because their paths differ between xterm.js 3 and 5.
// @ts-nocheck
import 'xterm-styles';
import library from 'xterm-script';

export const Terminal = library.Terminal ?? library;
