// The types of the API's replies. build/types.js makes them from openapi.yaml and the CRDs.
import type {components} from '../../../../../build/console/api';

export type Api = components['schemas'];
export type StatusOf<K extends 'Cluster' | 'MachineSet' | 'Machine' | 'Repair' | 'ReleaseChannel' | 'ChangeBudget'> = NonNullable<
  Api[K]['status']
>;
export type ItemOf<List> = NonNullable<List> extends (infer Item)[] ? Item : never;
export type Condition = ItemOf<StatusOf<'Machine'>['conditions']>;
export type Hold = NonNullable<StatusOf<'Machine'>['blockedBy']>;
export type Sign = ItemOf<StatusOf<'Machine'>['signs']>;
export type CheckResult = ItemOf<ItemOf<StatusOf<'ReleaseChannel'>['checks']>['checks']>;
export type When = string | null | undefined;
