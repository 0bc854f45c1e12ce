/** `npm run typecheck` fails here if a program that was written against this release would fail. */
import type * as Now from '../../../src/library/types.ts'
import type { Accepts, Holds, Provides } from '../compatible.ts'
import type * as Then from './library.d.ts'

export type Checks = [
  Holds<Accepts<Then.KafkaOptions, Now.KafkaOptions>>,
  Holds<Provides<Then.Login, Now.Login>>,
  Holds<Accepts<Then.TopicOptions, Now.TopicOptions>>,
  Holds<Accepts<Then.RecordValue, Now.RecordValue>>,
  Holds<Accepts<Then.NewRecord, Now.NewRecord>>,
  Holds<Provides<Then.KafkaRecord, Now.KafkaRecord>>,
  Holds<Accepts<Then.ReadOptions, Now.ReadOptions>>,
  Holds<Accepts<Then.FailureOptions, Now.FailureOptions>>,
  Holds<Accepts<Then.DisconnectOptions, Now.DisconnectOptions>>,
  Holds<Accepts<Then.NetworkFailureOptions, Now.NetworkFailureOptions>>,
  Holds<Provides<Then.NetworkFailure, Now.NetworkFailure>>,
  Holds<Provides<Then.Failure, Now.Failure>>,
  Holds<Provides<Then.Kafka, Now.Kafka>>,
  Holds<Provides<Then.StartKafka, Now.StartKafka>>,
]
