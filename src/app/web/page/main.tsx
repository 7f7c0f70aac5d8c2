/** The entry point of the web page. */
import "../../../report/ui/theme.css";
import { render } from "preact";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { RunResult } from "../messages.ts";
import { App } from "./app.tsx";
import { Session } from "./session.ts";

function embedded<Data>(id: string): Data {
  return JSON.parse(document.getElementById(id)?.textContent ?? "null") as Data;
}

const session = new Session(
  () => embedded<string>("engine"),
  embedded<readonly TextFile[]>("scenarios"),
  embedded<RunResult | null>("opening") ?? undefined,
);
render(<App session={session} />, document.getElementById("app") ?? document.body);
