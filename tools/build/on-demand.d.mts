export function buildOnDemand(
  root: string,
  options: { readonly light?: boolean; readonly force?: boolean },
  build: () => boolean | Promise<boolean>,
): Promise<boolean>;
export function isUsedInPlace(root: string, env: NodeJS.ProcessEnv): boolean;
