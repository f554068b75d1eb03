"""Writes the completion scripts of a program for bash and zsh."""
import re
import shlex

from commands import Command, Flag

BASH_SCRIPT = """\
# bash completion for @PROGRAM@, generated from its help.

# Sets `verbs` and `flags` for the command in $1. `values` maps each flag that takes a value to its choices,
# or to -f for a file or -d for a directory.
_@PROGRAM@_describe() {
  case $1 in
@CASES@
  esac
}

_@PROGRAM@() {
  local command=@PROGRAM@ verbs flags word flag='' current=${COMP_WORDS[COMP_CWORD]}
  local -A values
  COMPREPLY=()
  _@PROGRAM@_describe "$command"
  # `flag` is the flag whose value comes next. Bash splits --flag=value into three words.
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    if [[ $flag ]]; then
      [[ $word == = ]] || flag=
    elif [[ $word == -- ]]; then
      return
    elif [[ $word == -* && ${values[$word]+set} ]]; then
      flag=$word
    elif [[ " $verbs " == *" $word "* && $word ]]; then
      command+=" $word"
      _@PROGRAM@_describe "$command"
    fi
  done

  if [[ $flag ]]; then
    [[ $current != = ]] || current=
    case ${values[$flag]} in
      -f | -d)
        compopt -o filenames 2>/dev/null
        mapfile -t COMPREPLY < <(compgen "${values[$flag]}" -- "$current") ;;
      *) mapfile -t COMPREPLY < <(compgen -W "${values[$flag]}" -- "$current") ;;
    esac
  elif [[ $current == -* ]]; then
    mapfile -t COMPREPLY < <(compgen -W "$flags" -- "$current")
  else
    mapfile -t COMPREPLY < <(compgen -W "$verbs" -- "$current")
  fi
}

complete -F _@PROGRAM@ @PROGRAM@
"""


def bash_case(command: Command) -> str:
    def value(flag: Flag) -> str:
        return "-f" if flag.takes_file else "-d" if flag.takes_directory else " ".join(flag.choices)

    verbs = " ".join(verb.words[-1] for verb in command.verbs)
    flags = " ".join(name for flag in command.flags for name in flag.names)
    values = " ".join(f"[{name}]='{value(flag)}'" for flag in command.flags if flag.value for name in flag.names)
    return f"    '{' '.join(command.words)}')\n      verbs='{verbs}'\n      flags='{flags}'\n      values=({values}) ;;"


def bash_completion(program: Command) -> str:
    cases = "\n".join(map(bash_case, program.walk()))
    return BASH_SCRIPT.replace("@PROGRAM@", program.words[0]).replace("@CASES@", cases)


def zsh_escape(text: str) -> str:
    return re.sub(r"([][:\\])", r"\\\1", text)


def zsh_flag(name: str, flag: Flag) -> str:
    """Returns the specification of a flag for _arguments."""
    summary = f"[{zsh_escape(flag.summary)}]"
    if not flag.value:
        return name + summary
    choices = f"({' '.join(flag.choices)})" if flag.choices else " "
    action = "_files" if flag.takes_file else "_files -/" if flag.takes_directory else choices
    return f"{name}{'=' if name.startswith('--') else '+'}{summary}:{zsh_escape(flag.value)}:{action}"


def zsh_function_name(command: Command) -> str:
    return "_" + "_".join(command.words)


def zsh_function(command: Command) -> str:
    specifications = [zsh_flag(name, flag) for flag in command.flags for name in flag.names]
    if command.verbs:
        specifications += [": :->verb", "*:: :->rest"]
    elif "Arguments" in command.help.sections:
        specifications.append("*:argument:()")
    lines = [f"{zsh_function_name(command)}() {{",
             "  local curcontext=$curcontext state state_descr line",
             "  local -A opt_args",
             " \\\n    ".join(["  _arguments -C -S", *map(shlex.quote, specifications)]) + " && return"]
    if command.verbs:
        verbs = [shlex.quote(f"{verb.words[-1]}:{verb.summary}") for verb in command.verbs]
        lines += ["\n    ".join(["  local -a verbs=(", *verbs]) + ")",
                  "  case $state:$line[1] in",
                  "    verb:*) _describe verb verbs ;;",
                  *(f"    rest:{verb.words[-1]}) {zsh_function_name(verb)} ;;" for verb in command.verbs),
                  "  esac"]
    return "\n".join([*lines, "}"])


def zsh_completion(program: Command) -> str:
    name = program.words[0]
    return "\n\n".join([f"#compdef {name}\n# zsh completion for {name}, generated from its help.",
                        *map(zsh_function, program.walk()), f'_{name} "$@"\n'])
