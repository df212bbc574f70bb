import { expect, test } from 'vitest';
import { sshOptions } from '../../../../agent/host/restic.ts';

test.each([
  ['sftp:backup@nas.example:/shop', 'backup@nas.example'],
  ['sftp:nas:shop', 'nas'],
  ['sftp:nas:2024/shop', 'nas'],
  ['sftp://backup@nas.example:2222//shop', 'ssh://backup@nas.example:2222'],
])('ssh tests its connection to %s', (target, destination) => {
  expect(sshOptions(target)).toEqual([
    `--option=sftp.command=ssh -oServerAliveInterval=20 ${destination} -s sftp`,
  ]);
});

test.each([
  '/mnt/nas',
  's3:https://s3.example/b',
  'sftp:-oProxyCommand=x:/a',
  'sftp:a"-oX"@b:/a',
  'sftp:a,b:/a',
])('%s gets no command', (target) => expect(sshOptions(target)).toEqual([]));
