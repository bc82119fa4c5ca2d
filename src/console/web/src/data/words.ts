// Counts and names do without Intl, whose first use delays a page by up to 100 ms.
export const number = (count: number | undefined): string => String(count ?? 0).replace(/\B(?=(\d{3})+$)/g, ',');
export const counted = (n: number, thing: string): string => `${number(n)} ${thing}${n === 1 ? '' : 's'}`;

// Messages begin in lower case. One that begins with a name such as host-7 stays as it is.
export const sentence = (text: string): string => text.replace(/^[a-z](?=[a-z']* )/, (letter) => letter.toUpperCase());

// "NeedsHuman" becomes "Needs human".
export const spaced = (name: string): string => name.replace(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

// rack-9 comes before rack-10.
const sortKey = (name: string): string => name.toLowerCase().replace(/\d+/g, (digits) => digits.padStart(20, '0'));
export function byName(a: string, b: string): number {
  const [first, second] = [sortKey(a), sortKey(b)];
  return Number(first > second) - Number(first < second);
}
