// Grafana's type of a dashboard leaves open what a kind of panel or a data source defines. This fills that in.

import type { Dataquery } from '@grafana/grafana-foundation-sdk/prometheus';
import type * as grafana from '@grafana/schema';
import type * as stat from '@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen';
import type * as timeseries from '@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen';

type Query = Omit<Dataquery, '_implementsDataqueryVariant'>;

// The schema has `unknown` for the links of a field.
type FieldLink = Pick<grafana.DashboardLink, 'title'> & { url: string };

interface Fields<Custom> extends Omit<grafana.FieldConfigSource, 'defaults'> {
  defaults: Omit<grafana.FieldConfig, 'custom' | 'links'> & { custom?: Custom; links?: FieldLink[] };
}

interface Panel<Options, Custom> extends Omit<grafana.Panel, 'options' | 'fieldConfig' | 'targets'> {
  options: Options;
  fieldConfig: Fields<Custom>;
  targets: Query[];
}

// The schema lacks the filters that a variable of the type `adhoc` keeps.
interface Variable extends grafana.VariableModel {
  filters?: [];
}

// Each member but the first has the name of a panel's `type`.
export interface Parts {
  dashboard: Omit<grafana.Dashboard, 'panels' | 'templating'> & { panels: unknown[]; templating: { list: Variable[] } };
  row: Omit<grafana.RowPanel, 'panels'> & { panels: [] };
  stat: Panel<stat.Options, never>;
  timeseries: Panel<timeseries.Options, timeseries.FieldConfig>;
}
