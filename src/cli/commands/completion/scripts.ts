/**
 * `jackdaw completion SHELL`: prints a script for the start-up file of the shell. The script runs
 * `jackdaw complete`.
 */

import { shellWord, thisCommand } from '../../../base/shell-word.ts'
import { ClusterError } from '../../../cluster/brokers.ts'
import type { Machine } from '../../run/machine.ts'
import { toolNames } from '../../tools.ts'

export const shells = ['bash', 'zsh', 'fish', 'powershell'] as const

export function completion({ stdout }: Machine, shell: string): void {
  const known = shells.find((each) => each === shell)
  if (known === undefined) {
    throw new ClusterError(`completion is there for ${shells.join(', ')}, not for "${shell}"`)
  }
  const quote =
    known === 'powershell' ? (word: string) => `'${word.replaceAll("'", "''")}'` : shellWord
  const ask = `${thisCommand().map(quote).join(' ')} complete --`
  const names = [
    'jackdaw',
    ...toolNames.flatMap((tool) => [tool, `jackdaw-${tool}`, `kafka-${tool}`, `kafka-${tool}.sh`]),
  ]
  stdout.write(scripts[known](ask, names.join(' ')))
}

const scripts: Record<(typeof shells)[number], (ask: string, names: string) => string> = {
  // Bash also splits words at "=" and ":". Candidates must not repeat the text before the split.
  bash: (ask, names) => `# eval "$(jackdaw completion bash)"
_jackdaw() {
  local line=\${COMP_LINE:0:COMP_POINT} words candidate word tail
  read -ra words <<< "$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  word=\${words[\${#words[@]}-1]}
  tail=\${COMP_WORDS[COMP_CWORD]}
  [[ $tail == '=' || $tail == ':' ]] && tail=''
  COMPREPLY=()
  while IFS=$'\\t' read -r candidate _; do
    if [[ $candidate == :file ]]; then
      # Bash 3.2, which macOS ships, has no compopt.
      compopt -o default 2> /dev/null && return
      while IFS= read -r candidate; do
        [[ -d $candidate ]] && candidate+=/
        COMPREPLY+=("$(printf %q "$candidate")")
      done < <(compgen -f -- "$tail")
      return
    fi
    COMPREPLY+=("\${candidate#"\${word%"$tail"}"}")
  done < <(${ask} "\${words[@]}" 2> /dev/null)
}
complete -F _jackdaw ${names}
`,
  zsh: (ask, names) => `# eval "$(jackdaw completion zsh)"
_jackdaw() {
  local -a found
  local line
  for line in "\${(@f)$(${ask} "\${(@)words[1,CURRENT]}" 2> /dev/null)}"; do
    if [[ $line == :file ]]; then
      _files
      return
    fi
    [[ -z $line ]] && continue
    if [[ $line == *$'\\t'* ]]; then
      found+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
    else
      found+=("\${line//:/\\\\:}")
    fi
  done
  _describe jackdaw found
}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
compdef _jackdaw ${names}
`,
  fish: (ask, names) => `# jackdaw completion fish | source
function __jackdaw
  for line in (${ask} (commandline -opc) (commandline -ct) 2> /dev/null)
    if test "$line" = :file
      __fish_complete_path (commandline -ct)
    else
      echo $line
    end
  end
end
for name in ${names}
  complete -c $name -f -a '(__jackdaw)'
end
`,
  // Without candidates, PowerShell completes file names.
  powershell: (ask, names) => `# jackdaw completion powershell | Out-String | Invoke-Expression
Register-ArgumentCompleter -Native -CommandName (-split '${names}') -ScriptBlock {
  param($word, $command, $cursor)
  $before = $command.CommandElements | Where-Object { $_.Extent.EndOffset -lt $cursor }
  $words = @($before | ForEach-Object { $_.Extent.Text }) + "$word"
  # PowerShell drops an empty argument in its legacy mode, which is the only one before 7.3.
  $PSNativeCommandArgumentPassing = 'Legacy'
  if (-not $word) { $words[-1] = '""' }
  & ${ask} @words 2> $null | Where-Object { $_ -ne ':file' } | ForEach-Object {
    $text, $description = $_ -split '\\t', 2
    if (-not $description) { $description = $text }
    [System.Management.Automation.CompletionResult]::new($text, $text, 'ParameterValue', $description)
  }
}
`,
}
