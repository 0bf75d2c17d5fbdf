// Answers each line of JSON on the standard input with one line, by the code with which Grafana shows values.

// The package expects a browser, and Node has this object only from version 21 on.
globalThis.navigator ??= {languages: ['en-US']};

const readline = require('node:readline');
const grafana = require('@grafana/data');

const theme = grafana.createTheme();
const color_by = theme.visualization.getColorByName;
const COLORS = ['green', 'orange', 'red', 'text'];

// Grafana shows a unit that it does not know as a suffix. A custom unit such as `count:/s` is understood.
function knows_unit({unit}) {
  return !grafana.getValueFormat(unit)(1).suffix?.endsWith(` ${unit}`) || unit in grafana.getValueFormatterIndex();
}

function knows_color({color}) {
  return color_by(color) !== color;
}

function knows_calcs({calcs}) {
  return grafana.fieldReducers.getIfExists(calcs) !== undefined;
}

// `values` has the number of each series of the answer, as Prometheus writes it.
function tile({panel, values}) {
  const data = values.map((value) => {
    const frame = grafana.createDataFrame({fields: [
      {name: 'Value', type: 'number', values: [Number(value.replace('Inf', 'Infinity'))], config: panel.fieldConfig.defaults}]});
    frame.fields[0].display = grafana.getDisplayProcessor({field: frame.fields[0], theme});
    return frame;
  });
  const shown = grafana.getFieldDisplayValues({
    data, theme, fieldConfig: panel.fieldConfig, reduceOptions: panel.options.reduceOptions, replaceVariables: (text) => text});
  return shown.map(({display}) => [grafana.formattedValueToString(display),
                                   COLORS.find((name) => color_by(name) === display.color) ?? display.color]);
}

const QUESTIONS = {knows_unit, knows_color, knows_calcs, tile};
readline.createInterface({input: process.stdin}).on('line', (line) => {
  const asked = JSON.parse(line);
  console.log(JSON.stringify(QUESTIONS[asked.question](asked)));
});
