/** Loads the view for the current address. A previous view of the same files stays until the new one is ready. */
import { useEffect, useState } from "preact/hooks";
import type { Progress } from "../messages.ts";
import { type Address, formatAddress, NO_SELECTION } from "./address.ts";
import { failedView } from "./load-failure.ts";
import type { Session, View } from "./session.ts";
import { type Location, writeAddress } from "./use-address.ts";

export interface Shown {
  readonly address: Address;
  readonly view: View;
  /** Counts the views, so that each one starts with fresh state. */
  readonly key: number;
  /** The last findings that were reported on the way. They remain valid if the search for fixes is stopped. */
  readonly findings: Progress["findings"];
}

const STARTING: Progress = { kind: "progress", text: "Preparing", fraction: 0 };

/** `progress` is set while a view is loading. */
export function useView(
  session: Session,
  location: Location,
): { readonly shown: Shown | undefined; readonly progress: Progress | undefined } {
  const [loaded, setLoaded] = useState<Shown & { readonly location: Location }>();
  const [progress, setProgress] = useState(STARTING);
  useEffect(() => {
    const { work, errors } = location;
    const asked = work.address;
    let isCurrent = true;
    let findings: Progress["findings"];
    const show = (view: View): void => {
      if (!isCurrent) return;
      const { address } = work;
      if (address !== asked) writeAddress(address);
      setProgress(STARTING);
      setLoaded((previous) => ({ location, address, view, findings, key: (previous?.key ?? 0) + 1 }));
    };
    const update = (next: Progress): void => {
      findings = next.findings ?? findings;
      setProgress({ ...next, findings });
    };
    setProgress(STARTING);
    if (errors.length > 0) show(failedView("The address has errors", errors));
    else void session.load(work, update).then(show);
    return () => {
      isCurrent = false;
      session.stop();
    };
  }, [session, location]);
  if (loaded?.location === location) return { shown: loaded, progress: undefined };
  const { address } = location.work;
  // The verdict on other files, or on other values of a study, would be taken for the new one.
  const stays =
    loaded?.address.files === address.files &&
    // A form shows the state of the study, which may just have been replaced.
    loaded.view.kind !== "step" &&
    (session.studyOf(address) === undefined || verdictKey(loaded.address) === verdictKey(address));
  return { shown: stays ? loaded : undefined, progress };
}

/** Addresses with the same key differ at most in the shown run and in a search. */
function verdictKey(address: Address): string {
  return formatAddress({ ...address, ...NO_SELECTION });
}
