/** Runs the core of the controller alone, with a clock that tests move. */
import { isReservedName } from '../../src/host/windows/disk.ts'
import { type ControllerEvent, newController, step } from '../../src/metadata/controller.ts'
import type { Controller } from '../../src/metadata/controller-state.ts'
import { initialRecords, supportedFeatures } from '../../src/metadata/features.ts'
import { emptyImage, type MetadataImage, type PartitionImage } from '../../src/metadata/image.ts'
import type { MetadataRecord } from '../../src/metadata/records.ts'
import { brokerHeartbeat } from '../../src/protocol/apis/broker-heartbeat.ts'
import { brokerRegistration } from '../../src/protocol/apis/broker-registration.ts'
import { createTopics } from '../../src/protocol/apis/create-topics.ts'
import type { AnyApi, RequestOf, ResponseOf } from '../../src/protocol/schema.ts'

export const clusterId = 'testtesttesttesttestes'

export class Cluster {
  readonly controller: Controller
  now = 1_000_000
  /** All records that the controller has written, in order. */
  readonly log: MetadataRecord[] = []
  /** The old brokers of an unconfirmed migration. */
  anchorIds: number[] = []
  fileSystem: 'linux' | 'macos' | 'windows' = 'linux'
  #random = 12345

  constructor(properties: Record<string, string> = {}, records = initialRecords()) {
    this.controller = newController({
      settings: {
        nodeId: 1,
        clusterId,
        fixed: new Map(Object.entries(properties)),
        anchorIds: () => this.anchorIds,
        fileNames: {
          ignoresCase: () => this.fileSystem !== 'linux',
          isReserved: (name) => this.fileSystem === 'windows' && isReservedName(name),
        },
      },
      image: emptyImage(),
      nextOffset: 1n,
      now: this.now,
    })
    this.event({ kind: 'bootstrap', records })
  }

  get image(): MetadataImage {
    return this.controller.image
  }

  event(event: ControllerEvent): unknown {
    const random = () => {
      this.#random = (Math.imul(this.#random, 1664525) + 1013904223) | 0
      return (this.#random >>> 0) / 2 ** 32
    }
    const chance = {
      number: random,
      bytes: (size: number) => Uint8Array.from({ length: size }, () => random() * 256),
    }
    let response: unknown
    for (const effect of step(this.controller, event, {
      now: this.now,
      wallTime: this.now,
      chance,
    })) {
      if (effect.kind === 'persist') this.log.push(...effect.records)
      if (effect.kind === 'answer') response = effect.response
    }
    return response
  }

  ask<A extends AnyApi>(api: A, request: RequestOf<A>): ResponseOf<A> {
    return this.event({ kind: 'command', api, request }) as ResponseOf<A>
  }

  /** The records that the controller writes during `act`. */
  records(act: () => unknown): MetadataRecord[] {
    const before = this.log.length
    act()
    return this.log.slice(before)
  }

  register(id: number, options: Partial<RequestOf<typeof brokerRegistration>> = {}) {
    return this.ask(brokerRegistration, {
      brokerId: id,
      clusterId,
      incarnationId: uuid(`incarnation${id}`),
      listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port: 9000 + id, securityProtocol: 0 }],
      features: [...supportedFeatures],
      rack: null,
      isMigratingZkBroker: false,
      logDirs: [uuid(`directory${id}`)],
      previousBrokerEpoch: -1n,
      ...options,
    })
  }

  beat(id: number, options: Partial<RequestOf<typeof brokerHeartbeat>> = {}) {
    return this.ask(brokerHeartbeat, {
      brokerId: id,
      brokerEpoch: this.image.brokers.get(id)!.epoch,
      currentMetadataOffset: this.controller.nextOffset - 1n,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
      cordonedLogDirs: null,
      replicaLogs: null,
      ...options,
    })
  }

  /** Registers and unfences the brokers 1 to `count`. */
  brokers(count: number): this {
    for (let id = 1; id <= count; id++) {
      this.register(id)
      this.beat(id)
    }
    return this
  }

  create(name: string, wanted: CreateOptions = {}) {
    const {
      numPartitions,
      replicationFactor,
      replicas,
      configs = {},
      validateOnly = false,
    } = wanted
    const assignments = (replicas ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    }))
    const manual = replicas !== undefined
    const topic = {
      name,
      numPartitions: numPartitions ?? (manual ? -1 : 1),
      replicationFactor: replicationFactor ?? (manual ? -1 : 1),
      assignments,
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    }
    return this.ask(createTopics, { topics: [topic], timeoutMs: 0, validateOnly }).topics[0]!
  }

  partition(name: string, partition = 0): PartitionImage {
    return this.image.topicsByName.get(name)!.partitions[partition]!
  }
}

export interface CreateOptions {
  numPartitions?: number
  replicationFactor?: number
  replicas?: number[][]
  configs?: Record<string, string>
  validateOnly?: boolean
}

/** A uuid of 22 characters that depends on the text. */
export function uuid(text: string): string {
  return Buffer.from(text.padEnd(16, '.').slice(0, 16)).toString('base64url')
}
