export function publish(staging: { readonly code: string; readonly files: string }, dist: string): string;
