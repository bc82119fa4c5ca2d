export const number = (n: number | undefined): string => (n ?? 0).toLocaleString('en-US');
export const counted = (n: number, thing: string): string => `${number(n)} ${thing}${n === 1 ? '' : 's'}`;

// Messages begin in lower case. One that begins with a name such as host-7 stays as it is.
export const sentence = (text: string): string => text.replace(/^[a-z](?=[a-z']* )/, (letter) => letter.toUpperCase());

// "NeedsHuman" becomes "Needs human".
export const spaced = (name: string): string => name.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

const collator = new Intl.Collator('en', {numeric: true});
export const byName = (a: string, b: string): number => collator.compare(a, b);
