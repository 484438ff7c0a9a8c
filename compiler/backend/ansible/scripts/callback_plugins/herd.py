"""The output of `herdc deploy`, `herdc status` and `herdc run`. Select it with ANSIBLE_STDOUT_CALLBACK=herd."""

import json
import shutil
import time
from pathlib import Path

from ansible import constants, context
from ansible.plugins.callback import CallbackBase

DOCUMENTATION = '''
name: herd
type: stdout
short_description: Changes, progress and status of a herdc cluster
description:
  - Prints the planned changes, one line for each step on each host, and a summary.
'''

# Keep Python's bytecode cache out of the generated directory.
shutil.rmtree(Path(__file__).parent / '__pycache__', ignore_errors=True)

PLAN_COLORS = {'+': constants.COLOR_DIFF_ADD, '-': constants.COLOR_DIFF_REMOVE, '~': constants.COLOR_CHANGED}


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = 'stdout'
    CALLBACK_NAME = 'herd'

    def __init__(self):
        super().__init__()
        self.start = time.monotonic()
        self.is_status = self.is_run = False
        self.format = 'text'
        self.plan = None  # the result of the `plan` task
        self.has_started = False
        self.errors, self.notes, self.rows = [], [], []
        self.changed_hosts = set()

    def show(self, text='', color=None):
        self._display.display(text, color=color)

    def v2_playbook_on_play_start(self, play):
        self.is_status = any(task.args.get('do') == 'status' for block in play.tasks for task in block.block
                             if hasattr(task, 'args'))
        self.format = play.get_variable_manager().extra_vars.get('herd_format', 'text')

    def v2_playbook_on_task_start(self, task, is_conditional):
        operation = task.args.get('do')
        if operation == 'probe':
            self.show('Comparing the hosts with the generated files...')
        elif operation == 'run':
            self.is_run = True
            self.show('Running the job. It continues if you interrupt this command; `herdc logs --follow` shows its progress.')
        elif operation == 'apply' and not self.errors:
            self.show(('' if self.has_started else '\n') + task.get_name(), constants.COLOR_HIGHLIGHT)
            self.has_started = True

    def v2_runner_on_ok(self, result):
        data, host = result._result, result._host.get_name()
        self.rows += data.get('rows', [])
        self.notes += [note for note in data.get('notes', []) if note not in self.notes]
        if 'plan' in data:
            self.plan = data
            for line in [''] + data['plan'] if data['plan'] else []:
                self.show(line, PLAN_COLORS.get(line[:1]))
        if 'output' in data:
            self.show(data['output'])
        if 'progress' in data:
            self.show(f"  {host}  {data['progress']}", constants.COLOR_OK if data.get('changed') else constants.COLOR_SKIP)
            if data.get('changed'):
                self.changed_hosts.add(host)
            if self._display.verbosity:
                self.show(indent(data.get('stdout', '')))

    v2_runner_item_on_ok = v2_runner_on_ok

    def v2_runner_on_failed(self, result, ignore_errors=False):
        data, host = result._result, result._host.get_name()
        self.v2_runner_on_ok(result)
        if 'rows' in data or 'results' in data:
            return  # the rows speak for themselves, and the items of a loop have been reported
        message = str(data.get('msg', 'the task failed'))
        if self.is_status:
            self.rows.append({'host': host, 'service': '(host)', 'health': 'unreachable', 'version': '',
                              'drift': [message.partition(f'{host}: ')[2] or message]})
        elif message not in self.errors:
            self.errors.append(message)
            first, _, rest = message.partition('\n')
            self._display.display(f'error: {first}' + (f'\n{indent(rest)}' if rest else ''),
                                  color=constants.COLOR_ERROR, stderr=True)
            if 'exception' in data:
                self._display.vvv(str(data['exception']))

    v2_runner_item_on_failed = v2_runner_on_unreachable = v2_runner_on_failed

    def v2_playbook_on_stats(self, stats):
        if self.is_status:
            self.show_status()
        if self.is_status or self.is_run:
            return
        if self.notes:
            self.show('\nManual steps:\n' + '\n'.join(f'  {note}' for note in self.notes), constants.COLOR_WARN)
        if self.plan and self.plan['unpinned']:
            rows = ''.join(f'  {name}: needs {pins}\n' for name, pins in self.plan['unpinned'].items())
            self.show(f'\nSkipped because of missing pins:\n{rows}Run `herdc lock` with internet access, and deploy again.',
                      constants.COLOR_WARN)
        self.show('\n' + self.summary())
        if self.plan and self.plan['urls'] and not self.errors and not context.CLIARGS.get('check'):
            self.show('\nRoutes:\n' + '\n'.join(f'  {url}' for url in self.plan['urls']))

    def summary(self):
        if self.errors and not self.has_started:
            return 'No host was changed.'
        if self.errors or self.plan is None:
            return 'The deployment stopped. Fix the error and run it again; it continues where it left off.'
        if not self.plan['plan']:
            return f"No changes. The {'selected hosts and services' if self.plan['partial'] else 'hosts'} match the generated files."
        if context.CLIARGS.get('check'):
            return 'This was a dry run, so no host was changed.'
        count = len(self.changed_hosts)
        return f"Deployed to {count} host{'s' * (count != 1)} in {time.monotonic() - self.start:.0f} s."

    def show_status(self):
        rows = sorted(self.rows, key=lambda row: row['host'])
        if self.format == 'json':
            self.show(json.dumps({'version': 1, 'services': rows}, indent=2))
            return
        keys = ['host', 'service', 'health', 'version']
        keys += ['scheduler'] if len({row['scheduler'] for row in rows if 'scheduler' in row}) > 1 else []
        keys += ['last_run', 'next_run'] if any('last_run' in row for row in rows) else []
        table = [[key.upper().replace('_', ' ') for key in keys] + ['DRIFT']]
        table += [[row.get(key) or '-' for key in keys] + [summarize(row['drift'])] for row in rows]
        widths = [max(map(len, column)) for column in zip(*table)]
        for cells, row in zip(table, [None] + rows):
            needs_attention = row and (row['drift'] or row['health'] in ('unhealthy', 'starting', 'restarting', 'failed'))
            self.show('  '.join(map(str.ljust, cells, widths)).rstrip(), constants.COLOR_CHANGED if needs_attention else None)


def summarize(drift):
    return 'none' if not drift else drift[0] + (f' (and {len(drift) - 1} more)' if len(drift) > 1 else '')


def indent(text):
    return '\n'.join(f'    {line}' for line in text.splitlines())
