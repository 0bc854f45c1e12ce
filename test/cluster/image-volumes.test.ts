/** What the image says about its volumes, for mounts as container runtimes show them. */
import { expect, test } from 'vitest'
import { describeMissedVolume } from '../../src/cluster/image-volumes.ts'
import { parseMounts } from '../../src/host/volumes.ts'

const image = '/tmp/kraft-combined-logs'
const named = '/var/lib/docker/volumes/shop_kafka/_data'
const anonymous = `/var/lib/docker/volumes/${'5e'.repeat(32)}/_data`
const missed = (path: string) => `not in the volume at ${path}. To use that volume`

test.each([
  { why: 'a named volume', mounts: { [image]: named }, said: missed(image) },
  { why: 'a bind mount', mounts: { [image]: '/home/me/kafka' }, said: missed(image) },
  { why: 'an anonymous volume', mounts: { [image]: anonymous }, said: null },
  { why: 'no mount at all', mounts: {}, said: null },
  { why: 'a volume driver', mounts: { [image]: '/' }, said: /^the data is stored in \/data$/ },
  {
    why: "another image's volume",
    mounts: { [image]: anonymous, '/bitnami': '/' },
    said: 'at /bitnami. To use that volume, set KAFKA_LOG_DIRS=/bitnami/kafka/data.',
  },
  {
    why: "an anonymous volume that another image's container left",
    mounts: { [image]: anonymous, '/var/lib/kafka/data': anonymous },
    said: null,
  },
  { why: 'a volume for the directory', mounts: { [image]: named, '/data': named }, said: null },
  {
    why: 'a volume above a directory with a space',
    mounts: { [image]: named, '/my\\040data': named },
    directories: ['/my data/logs'],
    said: null,
  },
  {
    why: 'a volume whose path only starts alike',
    mounts: { [image]: named, '/dat': named },
    said: missed(image),
  },
  {
    why: 'data in the anonymous volume beside a named one',
    mounts: { [image]: anonymous, '/var/lib/kafka/data': named },
    directories: [image],
    said: missed('/var/lib/kafka/data'),
  },
  {
    why: 'two directories, of which one is in the volume',
    mounts: { [image]: named },
    directories: [image, '/data'],
    said: 'part of the data is stored in /data, not in the volume',
  },
  {
    why: 'two directories in two volumes',
    mounts: { [image]: named, '/data': '/srv/kafka' },
    directories: [image, '/data'],
    said: null,
  },
])('with $why, the image says $said', ({ mounts, directories = ['/data'], said }) => {
  const mountInfo = Object.entries({ '/': '/', ...mounts })
    .map(([mountPoint, root]) => `36 35 98:0 ${root} ${mountPoint} rw - ext4 /dev/vda rw\n`)
    .join('')
  const message = describeMissedVolume({
    mounts: parseMounts(mountInfo),
    imageDirectory: image,
    directories,
    canWrite: () => true,
  })
  if (said === null) expect(message).toBeNull()
  else expect(message).toMatch(said)
})
