/** `seatrial completion`: prints a script that makes a shell ask Seatrial for the completions of a command line. */
import { Argument, type Command } from "commander";
import { COMPLETE_COMMAND } from "../completion.ts";
import { EXIT } from "../exit.ts";
import type { Run } from "../program.ts";

const SCRIPTS = {
  bash: `_seatrial() {
  local IFS=$'\\n'
  COMPREPLY=($(seatrial ${COMPLETE_COMMAND} "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f1))
}
complete -o default -F _seatrial seatrial`,
  zsh: `#compdef seatrial
_seatrial() {
  local -a found
  found=(\${(f)"$(seatrial ${COMPLETE_COMMAND} "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  found=("\${(@)found/$'\\t'/:}")
  if [[ -n $found ]]; then _describe seatrial found; else _files; fi
}
if [[ $funcstack[1] == _seatrial ]]; then _seatrial; else compdef _seatrial seatrial; fi`,
  fish: `function __seatrial_complete
    set -l typed (commandline -ct)
    set -l words (commandline -opc)
    set -e words[1]
    seatrial ${COMPLETE_COMMAND} $words "$typed" 2>/dev/null | string match -e ''
    or __fish_complete_path "$typed"
end
complete -c seatrial -f -a '(__seatrial_complete)'`,
} as const;

const EXAMPLES = `
Examples:
  # bash: add this line to ~/.bashrc
  eval "$(seatrial completion bash)"

  # zsh: add this line to ~/.zshrc, after compinit
  eval "$(seatrial completion zsh)"

  # fish
  seatrial completion fish > ~/.config/fish/completions/seatrial.fish`;

export function defineCompletionCommand(command: Command, run: Run): void {
  command
    .description(
      "Prints a script that completes commands, options and their values. The script asks the installed Seatrial, so it stays current after an upgrade.",
    )
    .addArgument(new Argument("<shell>", "the shell").choices(Object.keys(SCRIPTS)))
    .addHelpText("after", EXAMPLES)
    .action((shell: keyof typeof SCRIPTS) =>
      run(async (terminal) => {
        terminal.out(SCRIPTS[shell]);
        return EXIT.success;
      }),
    );
}
