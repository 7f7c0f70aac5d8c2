/** The timeline of a disaster and of the way back, each as a bar and a table. */
import "./course.css";
import type { CourseTable } from "../../course-text.ts";
import type { Course } from "../../data/run-courses.ts";
import { Prose } from "../common/prose.tsx";

export function CourseCard({ tables, notes }: Course) {
  return (
    <section class="card course" aria-label="Timeline of the recovery">
      <div class="course-tables">
        {tables.map((table) => (
          <Stages key={table.title} {...table} />
        ))}
      </div>
      {notes.length > 0 && (
        <p>
          <Prose text={notes.join(" ")} />
        </p>
      )}
    </section>
  );
}

function Stages({ title, rows }: CourseTable) {
  return (
    <div>
      <h2>
        <Prose text={title} />
      </h2>
      <div class="course-bar" aria-hidden="true">
        {rows
          .filter(({ kind, seconds }) => kind !== "aside" && seconds > 0)
          .map(({ kind, seconds, length, text }, index) => (
            <span key={index} data-kind={kind} title={`${length} ${text}`} style={{ flexGrow: seconds }} />
          ))}
      </div>
      <table aria-label={title}>
        <thead>
          <tr>
            <th scope="col">At</th>
            <th scope="col">Takes</th>
            <th scope="col">Stage</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ kind, start, length, text }, index) => (
            <tr key={index} data-kind={kind}>
              <td>{start}</td>
              <td>{length}</td>
              <td>{text}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
