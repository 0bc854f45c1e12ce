import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { projectRoot, which } from '../support/project.ts'
import { listHelpExamples } from './help-examples.ts'

function runPowerShell(script: string, input: string): string[] {
  const env = {
    ...process.env,
    INPUT: input,
    POWERSHELL_TELEMETRY_OPTOUT: '1',
    POWERSHELL_UPDATECHECK: 'Off',
  }
  const { stdout, stderr } = spawnSync('pwsh', ['-NoProfile', '-Command', script], {
    env,
    encoding: 'utf8',
    cwd: projectRoot,
  })
  expect(stderr).toBe('')
  return stdout.split('\n').slice(0, -1)
}

describe.skipIf(which('pwsh') === null)('PowerShell', () => {
  test('completes commands, options and values, and otherwise files', () => {
    const rows = [
      ['jackdaw sto', 'stop'],
      ['jackdaw completion ', 'bash fish powershell zsh'],
      ['jackdaw consume orders --tai', '--tail'],
      ['jackdaw produce --compression-codec zs', 'zstd'],
      ['topics --command-config LICEN', './LICENSE'],
    ]
    const script = `node bin/jackdaw completion powershell | Out-String | Invoke-Expression
      foreach ($line in $env:INPUT -split '\\n') {
        (TabExpansion2 $line $line.Length).CompletionMatches.CompletionText -join ' '
      }`
    const lines = rows.map(([line]) => line).join('\n')
    expect(runPowerShell(script, lines)).toEqual(rows.map(([, completed]) => completed))
  })

  test("reads the examples of the CLI's help literally, and can pass them to jackdaw.cmd", () => {
    const examples = listHelpExamples()
    expect(examples.length).toBeGreaterThan(100)
    // PowerShell quotes an argument only if it has a space, and cmd.exe interprets the others.
    const script = `foreach ($line in $env:INPUT -split '\\n') {
      $errors = $null
      $tree = [Management.Automation.Language.Parser]::ParseInput($line, [ref]$null, [ref]$errors)
      $wrong = $tree.FindAll({
        $kind = $args[0].GetType().Name
        $kind -match '^(Variable|ScriptBlockExpression|ExpandableString|Hashtable|Paren)' -or
          ($kind -eq 'StringConstantExpressionAst' -and $args[0].Value -match '^\\S*[<>|&^]\\S*$')
      }, $true)
      if ($errors -or $wrong) { $line }
    }`
    expect(runPowerShell(script, examples.join('\n'))).toEqual([])
  })
})
