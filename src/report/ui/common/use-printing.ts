import { useLayoutEffect, useState } from "preact/hooks";

/** True while the browser prints the page. */
export function useIsPrinting(): boolean {
  const [isPrinting, setIsPrinting] = useState(false);
  useLayoutEffect(() => {
    const follow = ({ type }: Event): void => setIsPrinting(type === "beforeprint");
    const removal = new AbortController();
    for (const type of ["beforeprint", "afterprint"])
      addEventListener(type, follow, { signal: removal.signal });
    return () => removal.abort();
  }, []);
  return isPrinting;
}
