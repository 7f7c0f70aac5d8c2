/** The page's styles in addition to those of the report. */
export const PAGE_STYLE = `
main { max-width: 76rem; }
[hidden] { display: none !important; }
.drop h2, .errors h2 { margin-top: 0; }
button { cursor: pointer; }
button:disabled { cursor: default; opacity: .5; }
button.main { background: #0072b2; border-color: #0072b2; color: #fff; }
button.text { background: none; border: 0; padding: 0 .3rem; text-decoration: underline; min-height: 1.6rem; color: var(--soft); }
input[type=text], input[type=number], textarea { background: var(--page); border: 1px solid var(--line); border-radius: .35rem; padding: .25rem .5rem; min-height: 2.2rem; }
input[type=number] { width: 6.5rem; }
select { max-width: 100%; }
textarea { width: 100%; min-height: 9rem; font: .85rem/1.4 ui-monospace, monospace; }
pre { overflow: auto; max-height: 36rem; background: var(--panel); padding: .75rem; border-radius: .4rem; font: .82rem/1.45 ui-monospace, monospace; }
label { max-width: 100%; display: inline-flex; flex-wrap: wrap; align-items: center; gap: .4rem; }
.question { font-size: 1.5rem; line-height: 1.3; margin: 0 0 1rem; text-wrap: balance; }
.question:focus { outline: none; }
.drop { border: 2px dashed var(--line); border-radius: .7rem; padding: 1.2rem; margin: 1rem 0; }
.over .drop, .over .other { border-color: #56b4e9; background: var(--panel); }
.other { border: 2px dashed transparent; border-radius: .7rem; }
.divergence { margin: .75rem 0 0; }
.course { position: relative; }
.course::after { content: ""; position: absolute; top: 1rem; bottom: 28px; left: calc(52px + (100% - 64px) * var(--at, 0)); border-left: 1.5px solid var(--text); opacity: .5; pointer-events: none; }
.playing .course::after { right: 12px; background: var(--page); opacity: .85; }
.working { position: sticky; top: 0; z-index: 1; background: var(--page); padding: .4rem 0; display: flex; flex-wrap: wrap; align-items: center; gap: .75rem; margin: 1rem 0; }
.working progress { flex: 1 1 10rem; accent-color: #0072b2; }
.errors { border-left: 4px solid var(--bad); padding: .2rem 0 .2rem .9rem; margin: 1rem 0; }
.errors li, .notes li { font: .88rem/1.45 ui-monospace, monospace; }
.answers { display: grid; gap: .75rem; grid-template-columns: repeat(auto-fit, minmax(min(100%, 21rem), 1fr)); }
.answers h2 { margin: 0 0 .4rem; font-size: 1rem; }
.answers .before { opacity: .85; }
@media (max-width: 46rem) { .answers .before { order: 1; } }
canvas { display: block; touch-action: manipulation; }
.beside { display: grid; gap: 1rem 1.5rem; grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr)); margin-top: .75rem; }
.beside h3 { font-size: 1rem; margin: 0 0 .3rem; }
.events { list-style: none; padding: 0; font-size: .92rem; min-height: 9rem; }
.events li { display: grid; grid-template-columns: 4.2rem 1fr; }
.events time { color: var(--soft); font-variant-numeric: tabular-nums; }
.views { display: grid; grid-template-columns: auto 1fr; gap: .1rem .8rem; font-size: .92rem; margin-bottom: .6rem; }
.views .observer { color: var(--soft); }
.views .now { display: flex; gap: .4rem; align-items: baseline; overflow-wrap: anywhere; }
.strip { grid-column: 1 / -1; position: relative; height: .55rem; margin-bottom: .45rem; border-radius: .2rem; overflow: hidden; }
.strip span { position: absolute; top: 0; bottom: 0; min-width: 1px; }
.strip::after { content: ""; position: absolute; top: 0; bottom: 0; left: calc(100% * var(--at)); border-left: 2px solid var(--text); }
.links { display: flex; flex-wrap: wrap; gap: .4rem; margin: .5rem 0; }
.links button { font-size: .88rem; min-height: 1.9rem; }
.links button[aria-pressed=true] { outline: 2px solid #56b4e9; }
.links .down { color: var(--bad); text-decoration: line-through; }
`;
