/** Short lists that fill and empty all the time. */

/**
 * Takes the first `count` away. One by one, which keeps the list's places: `splice` makes another list, and with its length set to 0 a
 * list gives them up and asks for them again.
 */
export function dropFirst<T>(list: T[], count: number): void {
  for (let i = count; i < list.length; i++) list[i - count] = list[i] as T;
  for (let i = 0; i < count; i++) list.pop();
}
