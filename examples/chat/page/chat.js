var S=class extends Error{constructor(i,n,s){super(n,s);this.reason=i}reason;name="DeviceError"},Le=class extends S{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function ee(t,e){return t instanceof S?t:new S(e,String(t),{cause:t})}var tt=()=>new S(
"CLOSED","the device is closed"),Y=(t="the device is not connected")=>new S("OFFLINE",t);var Vi={};function te(t,e,i){if(t)return t;let n=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new S("UNSUPPORTED",`${n}There is no ${e} here: ${i}`)}function $o(t,e,i){if(t?.byteLength===e)return new Uint8Array(
t);throw new S("INVALID_ARGUMENT",`${i} of setCryptography must return ${e} bytes`)}function Ki(t){return Vi.randomBytes?
$o(Vi.randomBytes(t),t,"randomBytes"):(te(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(t)))}function Pt(){let t=Ki(16);return t[6]=t[6]&15|64,t[8]=t[8]&
63|128,Array.from(t,i=>i.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function At(t){
if(Vi.sha256)return $o(await Vi.sha256(t),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",t,"buffer");let i=te(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await i.digest("SHA-256",t))}async function Ho(){for(let t of["TextEncoder","atob","btoa"])te(
globalThis[t],t,"add a polyfill");Ki(1),await At(new Uint8Array(1))}var tc,Wo,X=t=>(tc??=new(te(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(t);function Oe(t){let e="";for(let i of typeof t==
"string"?X(t):t)e+=String.fromCharCode(i);return btoa(e)}function ls(t=""){let e=atob(t),i=new Uint8Array(e.length);for(let n=0;n<
i.length;n++)i[n]=e.charCodeAt(n);return i}function si(t){return t.length/4*3-(t.endsWith("==")?2:t.endsWith("=")?1:0)}var Go=t=>ls(
t.payload),Pe=t=>(Wo??=new(te(globalThis.TextDecoder,"TextDecoder","add a polyfill")),Wo.decode(Go(t))),u=t=>Number(t??0),
l=t=>u(t?.seq_id),$=(t="")=>t.split("#",1)[0]||t;function _t(t){let[e="",i=""]=/\.(\d+)/.exec(t)??[];return BigInt(Date.
parse(t.replace(e,"")))*1000000n+BigInt(i.padEnd(9,"0").slice(0,9))}var A=t=>t?Date.parse(t):0;function ie(t,e){for(let i=0,
n=Math.min(t.length,e.length);i<n;i++)if(t.charCodeAt(i)!==e.charCodeAt(i))return t.codePointAt(i)-e.codePointAt(i);return t.
length-e.length}var Dt=class{#e;constructor(e){this.#e=Array.from(e,i=>i.charCodeAt(0))}raw(e){for(let i of e)this.#e.push(i);return this}fixed(e,i){
let n=atob(e??"");for(let s=0;s<i;s++)this.#e.push(n.charCodeAt(s)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let i=BigInt(e);return this.u32(Number(BigInt.asUintN(32,i>>32n))).u32(Number(BigInt.asUintN(
32,i)))}text(e=""){let i=X(e);return this.u32(i.length).raw(i)}async hash(e){return Oe((await At(new Uint8Array(this.#e))).
subarray(0,e))}},oi=t=>new Dt(`tidemark timeline 1
`).raw(X(t)).hash(16),ri=t=>new Dt("").raw(X(t)).hash(18);async function je(t){if(t.revision)return t.revision.original_content_hash??
"";if(t.withheld)return t.withheld.content_hash??"";let e=Object.entries(t.attributes??{}).sort(([n],[s])=>ie(n,s)),i=new Dt(
`tidemark content 1
`).text(t.sender).text(t.type).u32(e.length);for(let[n,s]of e)i.text(n).text(s);return t.client_time?i.raw([1]).u64(_t(t.
client_time)):i.raw([0]),i.raw(await At(ls(t.payload))).hash(32)}async function ic(t,e){let{source:i,revises:n}=e;if(!i&&
n?.compacted)return e.digest??"";let s=new Dt(`tidemark ${i?"reference":n?"revision":"message"} 1
`);return s.fixed(t,16).u64(e.seq_id).u64(e.server_time?_t(e.server_time):1n<<63n).text(e.message_id),i?s.text(i.timeline).
u64(i.seq_id).fixed(i.digest,16):n?s.text(e.sender).u64(n.seq_id).u64(n.revision).fixed(n.content_hash,32):s.fixed(await je(
e),32).raw([0]),s.hash(16)}async function zi(t,e){let i=await ic(t,e).catch(()=>"");return!!i&&i===e.digest}var g=(t,e=Number.MAX_SAFE_INTEGER)=>({first:t,last:e}),ne=t=>g(t,t);function x(t,e){for(let i=0,n=t.length;i<n;){let s=i+
n>>>1,o=t[s];if(o.last<e)i=s+1;else if(o.first>e)n=s;else return o}}function us(t,e){return e.last<e.first||(x(t,e.first)?.
last??-1)>=e.last}function D(t,e){if(e.last<e.first)return t;let i=[],n=[];for(let s of t)s.last+1<e.first?i.push(s):s.first>
e.last+1?n.push(s):e=g(Math.min(s.first,e.first),Math.max(s.last,e.last));return[...i,e,...n]}function C(t,e){if(e.last<
e.first)return t;let i=[];for(let n of t)n.first<e.first&&i.push(g(n.first,Math.min(n.last,e.first-1))),n.last>e.last&&i.
push(g(Math.max(n.first,e.last+1),n.last));return i}function Ct(t,e){return t.map(i=>g(Math.max(i.first,e.first),Math.min(
i.last,e.last))).filter(i=>i.first<=i.last)}function Vo(t,e,i){for(let n of[...Ct(t,g(1,e))].reverse()){if(n.last+1-n.first>=
i)return n.last+1-i;i-=n.last+1-n.first}return 1}var ai="a",Ji=t=>"t"+t,it=(t,e)=>`m${t}${ms(e)}`,Ue=(t,e)=>`s${t}${ms(e)}`,di=t=>"p"+t,ci=t=>"o"+ms(t),ms=t=>t.toString(
16).padStart(16,"0");async function Ae(t,e,i){return(await t.scan(e,i)).map(([n,s])=>{try{let o=JSON.parse(s);if(o?.constructor!==
Object)throw new TypeError("no object");return o}catch(o){throw Rt(`the record ${JSON.stringify(n)} cannot be read`,o)}})}
function Rt(t,e){return new S("CORRUPT","the local store is damaged: "+t,{cause:e})}var Qi=()=>new S("NEWER","the local \
store was written by a newer version");async function Ko(t,e,i){let[n]=await Ae(t,ai,ai),s=n??{layout:i.length,reader:e,
history:""},o=()=>({deletes:[],puts:new Map([[ai,JSON.stringify(s)]])});if(n||await t.commit(o()),s.reader!==e)throw new S(
"OTHER_ACCOUNT","the local store belongs to another account: "+s.reader);if(!(s.layout>=0&&s.layout<=i.length))throw Qi();
for(let r of i.slice(s.layout)){s.layout++;let a=o();await r(t,a),await t.commit(a)}return s}var Yi=t=>t.commit({deletes:[
["","\uFFFF"]],puts:new Map});var I={Background:0,Followed:1,OnScreen:2},y={NoDoubt:0,Suspected:1,Restored:2},zo="tidemark.lifetime",nc=100*365*86400;
function ve(t){let e=t.attributes?.[zo]??"";return/^[1-9]\d*$/.test(e)&&Number(e)<=nc?1e3*Number(e):0}var Xi=t=>!/^(inbox\/|settings\/|_)/.
test(t),Jo=["newest","attributes","role","left","joinedMillis","hidden","hiddenAt","rewound","cleared","hiding","audienc\
e","clearedTo","recalled","unreached","dropped","leftAt","lostAfterMillis","muted","mutedUntilMillis","pinned","markedUn\
read","dialogAttributes","dialog","unsent","unreadMentions","nextMention","unsentTags","selections","expired","expiredMi\
llis"],Et="tidemark.silent";function ue(t,e=0){return{id:t,priority:I.Background,intervals:[],floor:1,complete:e,digest:"",
announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,activityMillis:0,doubt:y.NoDoubt,listed:!1,
fromNow:!1}}var sc=1e4,fs=(t,e)=>!!e.withheld&&!t.refersToConversation(e);function Qo(t,e,i){if(!fs(t,i))return!1;let n=e.withheld;if(e.
wanted=C(e.wanted,g(l(i),l(i))),n.until=t.clusterMillis()+sc,i.source)return!0;let s=l(i.revises??i);return s>n.last&&Object.
assign(n,{last:s,millis:A(i.server_time)}),!i.revises}var se=(t=[],e)=>({summaries:t,replies:t,tags:new Set(e)}),en=t=>t.summaries.length+t.tags.size>0,li=()=>({pages:[],unrevised:[],
fresh:se(),asking:se(),wished:se(),countAt:0,reacted:0,sentMarks:new Map}),N=t=>Math.max(t.floor,(t.expired??0)+1),It={refused:!1,
unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},ui={...It,subscribed:!1,probed:!1,hiddenAsked:!1,unaccounted:!1,
movedBack:!1};function Ne(t){let e=new Map(t.map(i=>[i.id,{t:i,turn:i.turn}]));return(i="")=>e.has(i)&&e.get(i).turn===e.
get(i).t.turn}var nt="broadcast",me=-1/0;function mi(t,e){return Object.assign(ue(t.id),t,{saved:e,parked:new Map,holeSince:me,
lastPush:me,wanted:[],revised:void 0,uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,writing:0,returned:!1,...ui,
expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},views:li()})}var q=t=>t.doubt!==y.NoDoubt||t.fromNow||!!t.joinedMillis;
function K(t){t.doubt||=y.Suspected}function we(t,{type:e="",payload:i="",attributes:n={}}){let s={...t,type:e,payload:i,
attributes:n};return delete s.withheld,s}var fi=t=>!t.source&&!!t.revises,st=t=>!t.revises&&!t.silent,Zi=class{constructor(e,i,n){
this.config=e;this.store=i;this.account=n;this.settings="settings/"+e.user,this.inbox="inbox/"+e.user,this.deviceInbox=`${this.
inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,strangers:0};timelines=new Map;pending=new Set;parked=0;outbox=[];link;gateway={
modern:!1,previews:0,unfollowed:[]};listing={dialogs:!1};mutesDue=0;hearsOfMutes=!1;expiryDue=0;setBack=0;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;written=new Map;isFeed(e){
return e===this.inbox||!this.config.withoutPushes&&(e===nt||e===this.deviceInbox)}isConversation(e){return e.startsWith(
this.config.conversations||"conv/")}mayHaveDialog(e){return Xi(e)&&!this.isFeed(e)}isSynced(e){return!!this.account.token&&
!!e.dialog?.exists}hasWholeInbox(){let e=this.timelines.get(this.inbox);return this.link.live&&(e.announced<=e.complete||
e.refused)}get reader(){return this.account.reader}change(e=""){let i=this.timelines.get(e);return i&&this.touched.add(i),
i}async create(e,i){let n=mi(ue(e,i));return n.stale=e!==this.inbox,n.unseen=!0,i===0&&(n.digest=await oi(e)),this.timelines.
set(e,n),this.touched.add(n),n}storeAccount(){this.batch.puts.set(ai,JSON.stringify(this.account))}deleteKey(e){this.batch.
puts.delete(e),this.batch.deletes.push([e,e])}emit(e){this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.
wake??e)}async read(e,i){let n=this.written.get(e.id),s=[],o;for(let r of Ct(e.intervals,i))for(let a=r.first;a<=r.last;a++){
let c=n?.get(a)??(o??=await this.#e(e.id,a,i.last)).get(a);if(!c)throw Rt(`message ${a} of ${e.id} is missing`);s.push(c)}
return s}async#e(e,i,n){let s=await Ae(this.store,it(e,i),it(e,n));return new Map(s.map(o=>[l(o),o]))}async get(e,i){return x(
e.intervals,i)&&(await this.read(e,g(i,i)))[0]}async shown(e,i){return await this.get(e,i)??(l(e.newest)===i?e.newest:void 0)}put(e,i){
if(Qo(this,e,i))return;let n=l(i);this.written.has(e.id)||this.written.set(e.id,new Map);let s=fi(i)||this.refersToConversation(
i)?we(i,{}):i;this.written.get(e.id).set(n,s),this.#i(e,s),s===i&&this.#t(i),e.intervals=D(e.intervals,g(n,n))}clusterMillis(e=this.
now){return e-this.setBack+(this.account.offsetMillis??0)}#t(e){let i=this.timelines.get(e.source?.timeline??"");!i||e.source?.
gone||(i.copiesFrom=Math.min(i.copiesFrom,l(e)),ve(i)&&this.change(i.id))}#i(e,i){let[n,s]=[l(i),l(e.newest)];!st(i)||this.
isFeed(e.id)||n<s||n===s&&u(i.revision?.revision)<u(e.newest?.revision?.revision)||(s>0||n===e.complete)&&(e.newest=i)}refersToConversation(e){
return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,i){let[n,s]=[Ue(e.id,i.first),Ue(e.id,i.last)];
for(let o of this.batch.puts.keys())n<=o&&o<=s&&this.batch.puts.delete(o);this.batch.deletes.push([n,s]),e.views.fresh.summaries=
C(e.views.fresh.summaries,i)}drop(e,i){if(Ct(e.intervals,i).length===0)return;e.intervals=C(e.intervals,i),this.dropSummaries(
e,i),this.batch.deletes.push([it(e.id,i.first),it(e.id,i.last)]);let n=this.written.get(e.id);n?.forEach((s,o)=>x(e.intervals,
o)||n.delete(o))}};var qt=1e3,tn=class{lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;pageToken="";unlisted=new Map;pausedUntil=me;outboxPausedUntil;ackAt;grants=0;knowsTags=!1;tagsAt=me;knowsWithheld=!1;acceptsWithheld=!1};
function M(t,e,i,n){let s=t.link,{grants:o}=s;s.busy.add(e),s.waiting.set(++s.lastId,async a=>{s.busy.delete(e),await n(
a),s.grants!==o&&nn(t)});let r=s.acceptsWithheld&&(i.sync??i.read)&&{accept_withheld:!0};t.out.frames.push({id:String(s.
lastId),...i,...r})}function H(t,e){if(e?.title==="WITHHELD"&&t.link.knowsWithheld&&!t.link.acceptsWithheld){t.link.acceptsWithheld=
!0;return}t.link.pausedUntil=Math.max(t.link.pausedUntil,t.now+(e?.retry_after_millis||qt))}function Lt(t,e){if(e?.title!==
"RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return H(t,e);let i=t.now+(e.retry_after_millis||qt);t.link.outboxPausedUntil=
Math.max(t.link.outboxPausedUntil??me,i)}function j(t){return!t||t.retry_after_millis!==void 0||(t.status??0)>=500||t.status===
401}function Fe(t,e,i){if(i?.title==="DIVERGED")K(e);else if(i?.title==="HISTORY_CHANGED")t.link.greeted=!1,H(t,i);else if(j(
i))H(t,i);else return t.emit({kind:"refused",timeline:e.id,reason:i?.title??""}),!0;return!1}function nn(t){let e=Object.
keys(It);for(let i of t.timelines.values())e.some(n=>i[n])&&Object.assign(t.change(i.id),It),i.audience?.tooMany&&(t.change(
i.id).audience={...i.audience,tooMany:void 0})}function er(t,e){let i=[t].flat(),n=r=>/^(https|wss):/.test(r),s=Math.floor(Math.random()*i.length),o;return r=>{let a=i[s++%
i.length].replace(/\/$/,""),c=o&&(n(o)||!n(a))?o:a;return o=void 0,e(c,{frame(d){o=d.goodbye?.metadata?.elsewhere??o,r.frame(
d)},closed:d=>r.closed(d)})}}var jt=class extends S{constructor(i){super(i.title??"",`${i.title}: ${i.detail}`);this.problem=
i}problem},oc=3e4,Yo=1e4,rc=25e3,Xo=8,Zo=2**40,sn=class{constructor(e,i){this.options=e;this.owner=i;this.#v(oc),this.#d().
catch(n=>this.end(n))}options;owner;#e=new Set;#t=new Map;#i=[];#s;#n=!1;#o=Zo;#r=0;#a;#c;welcome={};async#d(){let{user:e,
device:i,appVersion:n,dial:s}=this.options,o=await this.options.token?.();this.#n||(this.#s=s({frame:r=>this.#f(r),closed:r=>this.
end(r)}),this.#g({hello:{user:e,device:i,token:o,app_version:n}},r=>{if(!r.welcome)return this.end(Y("the gateway has se\
nt no welcome"));this.welcome=r.welcome,this.owner.welcomed(),this.#b(Math.min(Math.max(r.welcome.heartbeat_millis??0,100),
rc)),this.#m(r.welcome)}))}get dialled(){return!!this.#s}end(e){if(!this.#n){this.#n=!0,this.#e.forEach(clearTimeout),this.#s?.
close();for(let i of this.#i.splice(0))i.answered();this.owner.ended(ee(e,"OFFLINE"))}}send(e){this.#n||this.#s.send(e)}call(e){
return new Promise((i,n)=>{if(this.#n)throw Y();let s={request:e,answered:o=>o?i(o):n(Y())};this.#i.push(s)<=Xo&&this.#u(
this.#i.length-1)})}#u(e){let i=this.#i[e];i&&this.#g(i.request,n=>{this.#i.splice(this.#i.indexOf(i),1),this.#u(Xo-1),i.
answered(n)})}watch(e){let i=this.#c;this.#c=e,i||this.#l()}#l(){let e=this.#c;this.#g({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:i})=>{i&&j(i)?this.#p(qt,()=>this.#l()):this.#c!==e?this.#l():this.#c=void 0})}probe(){
let e=Date.now(),i=this.#s.pongTime??Yo;this.#v(i);let n=this.#g({ping:{}},({pong:s={}})=>this.#w(e,s));this.#p(i,()=>this.#t.
delete(n))}#f(e){if(this.#n)return;if(this.#r++,e.goodbye)return this.end(new jt(e.goodbye));let i=u(e.id);if(i<Zo)return this.
owner.frame(e);let n=this.#t.get(i);this.#t.delete(i),n?.(e)}#g(e,i){let n=++this.#o;return this.#t.set(n,i),this.send({
...e,id:String(n)}),n}#p(e,i){if(this.#n)return;let n=setTimeout(()=>this.#e.delete(n)&&i(),Math.min(e,2**31-1));this.#e.
add(n)}#v(e){let i=this.#r;this.#p(e,()=>this.#r===i&&this.end(Y("the gateway is silent")))}#b(e){let i=Date.now()+e;this.
probe(),this.#p(e,()=>{Date.now()>i+e+Yo?this.end(Y("the device has slept")):this.#b(e)})}#w(e,i){let n=Math.abs(Date.now()-
e)/2,s=this.#s.clockStep??1,o=Math.round(u(i.clock_millis)+s/2-e-n),r=Math.ceil(n+s/2)+1,a=this.#a,c=a&&Math.abs(o-a.clockOffset)>
r+a.clockError;u(i.clock_millis)&&(!a||r<=a.clockError||c)&&(this.#a={clockOffset:o,clockError:r}),this.owner.pong(!!i.cluster_available,
this.#a)}#m({expires_in_millis:e}){let{token:i}=this.options;if(e===void 0||!i)return;let n=u(e)/2,s=r=>this.#m(r?.welcome??
{expires_in_millis:String(n)}),o=async()=>this.#g({renew:await i()},s);this.#p(Math.max(n,100),()=>o().catch(()=>s()))}};var ac=1e3,tr=3e4,on=class{constructor(e,i){this.options=e;this.subscriber=i;let{signal:n}=this.#r;globalThis.addEventListener?.(
"online",()=>this.#a(!0),{signal:n}),globalThis.addEventListener?.("offline",()=>this.#a(!1),{signal:n}),globalThis.document?.
addEventListener("visibilitychange",()=>document.hidden||this.#c(),{signal:n}),this.#f()}options;subscriber;status={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#i=0;#s;#n=!0;#o=!1;#r=new AbortController;setOnline(e){
this.#n=e,this.#d(e?"connecting":"offline")}fail(e){this.#r.abort(),this.#d("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw Y();return this.#e.call(e)}#a(e){this.#n&&
this.status.phase!=="stopped"&&this.#d(e?"connecting":"offline")}#c(){this.status.phase==="online"?this.#e.probe():this.
status.phase==="connecting"&&!this.#e&&this.#d("connecting")}#d(e,i){this.status.phase!=="failed"&&(this.#e?.end(Y()),clearTimeout(
this.#t),this.#i=0,this.#u(e,i),e==="connecting"&&this.#f())}#u(e,i){this.#l({phase:e,error:i&&{reason:i.reason,message:i.
message}})}#l(e){this.status={...this.status,...e},this.subscriber.statusChanged()}#f(){let e=Date.now(),i=async()=>{try{
return await this.options.token()}catch(s){throw s instanceof Le&&queueMicrotask(()=>n.end(s)),s}},n=new sn({...this.options,
token:this.options.token&&i},{welcomed:()=>{this.#l({phase:"online",error:void 0,clusterAvailable:!0}),this.subscriber.connected(
n),this.#s&&n.watch(this.#s)},frame:s=>this.subscriber.frame(s),pong:(s,o)=>this.#l({clusterAvailable:s,...o}),ended:s=>{
this.#e=void 0,this.status.phase==="online"?this.subscriber.disconnected():this.#o||=n.dialled&&!(s instanceof jt),Date.
now()-e>tr&&(this.#i=0),this.#g(s)}});this.#e=n}#g(e){if(e instanceof Le)return this.#u("stopped",e);let i=e instanceof jt?
e.problem:void 0;if(i?.title==="REPLACED"&&this.#o)this.#o=!1;else if(!j(i)||i?.status===401&&!this.options.token)return this.#u(
"stopped",e);let n=Math.random()*Math.min(ac*2**this.#i++,tr);this.#u("connecting",e),this.#t=setTimeout(()=>this.#f(),i?.
retry_after_millis??n)}};var $e="tidemark.tags",ps=16,He="@all",pi=t=>"@"+t,We=t=>"thread/"+t,ir=t=>t&&BigInt(t)<1n<<63n?Number(t):0,Be=(t="")=>ir(
/^thread\/([1-9]\d*)$/.exec(t)?.[1]);function Ut(t=""){let[,e,i,n=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(t)??[],s=ir(
i);return s&&X(n).length<=64?{target:s,key:n,removed:!!e}:void 0}function hs(t){if(t.length>ps||new Set(t).size<t.length)
return"must be at most 16, each once";for(let e of t){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||X(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!Be(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!Ut(e)||t.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return t.filter(Be).length>1?"must name at most one thread":void 0}function gs(t){let e=t?.[$e];
return e?e.split(`
`):[]}function G(t){let e=gs(t?.attributes);return e.length===0||t?.source||t?.revises||hs(e)?[]:e}var re=t=>Be(G(t).find(
Be)),F=t=>Ut(G(t)[0]),Nt=t=>F(t)?.target??re(t),bs=(t,e)=>G(t).some(i=>i===He||i===pi(e));var rn="REVISION_CONFLICT";async function nr(t,e){let i={...e},n=await t.shown(t.timelines.get(i.timeline),i.target);n?.
silent&&(i.attributes={[Et]:"",...i.attributes});let s=t.outbox.filter(o=>o.kind==="edit"&&o.timeline===i.timeline&&o.target===
i.target&&!o.reason);return i.attributes={[$e]:(s.at(-1)??n)?.attributes?.[$e]??"",...i.attributes},G(i).length===0&&delete i.
attributes[$e],t.config.overwritingEdits||(i.expectedRevision??=await vs(t,i)),i}var sr=(t,e)=>t.expectedRevision!==void 0&&
t.timeline===e.timeline&&t.target===e.target;async function vs(t,e){let i=await t.shown(t.timelines.get(e.timeline),e.target),
n=t.outbox.filter(s=>s.state==="sent"&&sr(s,e));return i&&Math.max(u(i.revision?.revision),...n.map(s=>s.expectedRevision+
1))}function or(t,e){for(let i of t.outbox)!sr(e,i)||i.order<=e.order||i.state!=="queued"||i.expectedRevision===e.expectedRevision&&
(i.expectedRevision++,t.batch.puts.set(ci(i.order),JSON.stringify(i)))}var an=256,ws=t=>t.intervals.length>0||!!t.newest;function ye(t,e){e>t.complete&&(t.unreached=Math.max(t.unreached??0,e))}
function rr(t,{missed_seq_id:e="",recalls:i}={}){/^\d{1,15}$/.test(e)&&ye(t,u(e)),i==="none"&&ye(t,t.complete+1)}async function ar(t,e){
let i=(e.unreached??0)>e.complete;e.left&&i&&ws(e)&&(e.dropped=!0,await W(t,e,Math.max(e.complete,l(e.newest))+1)),(e.left||
!i)&&(e.unreached=void 0)}async function dr(t,e,i){let{source:n,revises:s}=i,o=!1;for(let r=l(i)-1;!o&&r>=(e.intervals[0]?.
first??1/0);r-=an)for(let a of await t.read(e,g(Math.max(1,r-an+1),r)))if(a.source?.timeline===n?.timeline){if(o||=l(a.source)<=
l(s),l(a.revises)===l(s))t.put(e,we(a,{}));else if(l(a.source)===l(s)&&!a.revision?.redacted){let c=we(a,{});c.revision=
{revision:s?.revision,time:i.server_time,seq_id:n?.seq_id,redacted:!0,original_content_hash:await je(a)},t.put(e,c),t.emit(
{kind:"revised",timeline:e.id,old:a,new:c})}}}function O(t,e,i){if(!t)throw new S("INVALID_ARGUMENT",`${e} ${i}`)}function ot(t,e,i){O(typeof e=="string"&&!/\p{Cs}/u.
test(e),t,"must be valid Unicode"),O(X(e).length<=i,t,`must have at most ${i} bytes`)}function hi(t,e,i){O(/^\P{Cc}+$/u.
test(e),t,"must not be empty, or contain control characters"),ot(t,e,i)}var ys=t=>hi("timeline",t,320),cr=t=>/^[^\p{Cc}\p{Cs}]+$/u.
test(t)&&X(t).length<=320;function V(t,e){O(Number.isSafeInteger(e)&&e>=0,t,"must be a whole number, and not negative")}
function lr({user:t,device:e,maxBehind:i=0}){hi("user",t,255),O(!/#|^_|^role:/.test(t),"user",'must not contain "#", or \
begin with "_" or "role:"'),hi("device",e,64),hi("user#device",`${t}#${e}`,255),V("maxBehind",i)}function ur(t){let{kind:e,
id:i,timeline:n,target:s=0,type:o,payload:r,attributes:a,clientTime:c,expectedRevision:d}=t;ys(n),hi("message_id",i,255),
ot("type",o??"",255),O(si(r??"")<=262144,"payload","must have at most 256 KiB");let m=Object.entries(a??{}).flat();for(let ce of[
...m,m.join("")])ot("attributes",ce,4096);O(a?.[""]===void 0,"attributes","must not have an empty key"),rt("tags",gs(a));
let f=e==="append"&&a?.[Et]!==void 0;O(f||!F(t),"tags","has a reaction, which must be a silent append"),O(!c||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.
test(c)&&!isNaN(Date.parse(c)),"client_time","must be in RFC 3339"),V("target",s);let P=e==="edit"||e==="recall",E=P?s>0:
(e==="append"||e==="leave")&&s===0;O(E,"kind","must be append or leave without a target, or edit or recall with one"),d!==
void 0&&(O(P,"expectedRevision","goes with an edit or a recall only"),V("expectedRevision",d))}function rt(t,e){let i=hs(
e);O(!i,t,i??"")}var dc=9223372036854,cc=1024,lc=100;function ae(t,e){let i=Object.entries(t??{}).filter(([n,s])=>s!==void 0&&!e?.(n,s));
return i.length>0?Object.fromEntries(i):void 0}function ks(t,e){let i=typeof e.muted=="boolean"?e:t;return ae({...t,muted:i?.
muted,mutedUntilMillis:i?.mutedUntilMillis||void 0,pinned:e.pinned??t?.pinned,markedUnread:e.markedUnread??t?.markedUnread,
attributes:ae({...t?.attributes,...e.attributes})})}function uc(t,e){let i={...t,attributes:ae(t?.attributes,(n,s)=>e.attributes?.[n]===
s)};return i.muted===e.muted&&i.mutedUntilMillis===e.mutedUntilMillis&&(i.muted=i.mutedUntilMillis=void 0),i.pinned===e.
pinned&&(i.pinned=void 0),i.markedUnread===e.markedUnread&&(i.markedUnread=void 0),ae(i)}function Ge(t={},e){if(!e)return t;
let i=ks(t,e),n=e.muted===void 0?t.timed:void 0;return ae({...i,timed:n,attributes:ae(i?.attributes,s=>e.attributes?.[s]===
"")})??{}}function mr(t,e,i){let n=t.timelines.get(e),s=i.mutedUntilMillis??0;O(!!n&&!n.left&&t.mayHaveDialog(e),"timeli\
ne","must be a conversation that the user has"),O(s===0||!!i.muted,"mutedUntilMillis","goes only with muted set to true");
let o=Number.isInteger(s)&&s>=0&&s<=dc;O(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");let r=ks(
n.unsent,i);if(!ae(i.attributes))return r;O(i.attributes[""]===void 0,"attributes","must not have an empty key");let a=Object.
entries(Ge(n.dialog,r).attributes??{}).flat();for(let c of[a,vr(e,r).remove_attributes])for(let d of[...c,c.join("")])ot(
"attributes",d,cc);return r}function dn(t){t.markedUnread&&(t.unsent=ks(t.unsent,{markedUnread:!1}))}function gi(t,{kind:e="\
append",timeline:i,type:n}){if(!(e!=="append"||i!==t.settings||!n?.startsWith("mute/")))return t.timelines.get(n.slice(5))}
var bi=({payload:t})=>({muted:t===Oe("true")});function fr(t,e){let i=gi(t,e);i&&(t.change(i.id).unsent=ae({...i.unsent,
muted:void 0,mutedUntilMillis:void 0}))}function pr(t,e){return t.outbox.filter(i=>!i.reason&&i.state!=="sent"&&gi(t,i)===
e).map(bi).at(-1)}function xs(t,e){let i=gi(t,e);!i||e.state==="sending"||(t.mutesDue=0,e.state==="sent"&&(!t.account.token||
i.dialog?.exists&&!e.maybe)&&(t.change(i.id).dialog=Ge(i.dialog,bi(e))))}function hr(t,e){if(e.left)return{};let i=ae(Ge(
Ge(e.dialog,pr(t,e)),e.unsent),(n,s)=>!s)??{};return!i.mutedUntilMillis||i.timed&&t.hearsOfMutes||(i.mutedUntilMillis>t.
now?t.mutesDue=Math.min(t.mutesDue,i.mutedUntilMillis):i.muted=i.mutedUntilMillis=void 0),i}function gr(t){let e=!!(t.link&&
t.listing.synced);if(!(t.now<t.mutesDue&&e===t.hearsOfMutes)){t.hearsOfMutes=e,t.mutesDue=1/0;for(let i of t.timelines.values()){
let n=hr(t,i);(n.muted!==i.muted||n.mutedUntilMillis!==i.mutedUntilMillis)&&t.change(i.id)}}}function br(t,e){let{muted:i,
mutedUntilMillis:n,pinned:s,markedUnread:o,attributes:r,hiddenBefore:a=0}=hr(t,e);Object.assign(e,{muted:i,mutedUntilMillis:n,
pinned:s,markedUnread:o});let c=ae(r);JSON.stringify(c)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=c),e.listed||=
t.isSynced(e)&&!e.left,e.hidden=Math.max(e.hiddenAt??0,a)>=N(e)&&!e.newest&&e.unread===0||void 0}function vr(t,e){return{
timeline:t,muted:e.muted,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:Ge({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(i=>!e.attributes[i]).
sort(ie)}}function wr(t,e){return t.listing.dialogs&&!e.unsettable&&!vi(e)&&!pr(t,e)}function yr(t,e){let i=e.slice(0,lc).
map(o=>[o,o.unsent]),n=Ne(e),s={user:t.config.user,partial_success:!0,updates:i.map(([o,r])=>vr(o.id,r))};M(t,"ack read",
{update_dialogs:s},({update_dialogs:o,problem:r})=>{if(ke(r))return cn(t);if(!o&&j(r))return Lt(t,r);for(let[a,c]of i){let d=r?.
title??o?.failed?.find(m=>m.timeline===a.id)?.error?.reason;t.change(a.id)===a&&(!d||n(a.id))&&mc(t,a,c,d)}})}function mc(t,e,i,n){
if(n?t.emit({kind:"refused",timeline:e.id,reason:n}):e.dialog=Ge(e.dialog,i),!n&&i.mutedUntilMillis&&_e(t),n==="PERMISSI\
ON_DENIED"){e.unsettable=!0;return}e.unsent=uc(e.unsent,n&&i.attributes?{attributes:i.attributes}:i)}var fc=256,ln=t=>t.config.user+"#tidemark.hidden";function kr(t,e){e>t.read||(t.read=e-1,t.readAcked=Math.min(t.readAcked,
t.read),t.rewound=!0,t.uncounted=!0)}async function Ss(t,e,i){let n=Math.max(e.complete,l(e.newest))+1;n>e.floor&&(e.cleared=
n,e.clearedTo=n,dn(e),await W(t,e,n)),i&&(e.hiddenAt=e.floor,e.hiding=!0)}var vi=t=>!t.unackable&&(t.read>t.readAcked||!!t.
rewound||!!t.cleared);function Ts(t,{timeline:e="",floor_seq_id:i}){let n=t.timelines.get(e);n&&u(i)>(n.hiddenAt??0)&&(t.
change(e).hiddenAt=u(i))}async function Ms(t,e){let i=e.receipt;if(i.reader===ln(t))return Ts(t,i);if(i.reader===t.config.
user){let n=t.change(i.timeline),s=u(i.read_seq_id);n&&(s<n.readAcked||n.movedBack&&s>n.read)&&(n.stale=!0,n.overtaken=!0),
n?await Os(t,n,s,u(i.floor_seq_id)):mn(t)}t.emit({kind:"news",frame:e})}async function Os(t,e,i,n){e.rewound||(e.readAcked=
Math.max(e.readAcked,i),i>e.read&&(e.read=i,e.uncounted=!0,e.overtaken=!0)),await W(t,e,n)}function un(t,e,i){let n={"ac\
k stored":t.reader,"ack read":t.config.user,hide:ln(t)}[e],s=e==="ack read"&&!!i[0].rewound,o=i.filter(d=>e!=="ack read"||
!!d.rewound===s).slice(0,fc),r=Ne(o),a=o.map(d=>hc(d,e)),c={reader:n,partial_success:!0,items:a,...s&&{rewind:s}};M(t,e===
"hide"?"ack read":e,{ack:c},d=>{if(!d.ack&&(e!=="hide"||j(d.problem)))return H(t,d.problem);let m=new Map(d.ack?.failed?.
map(f=>[f.timeline,f.error?.reason]));for(let[f,b]of o.entries())e!=="ack stored"&&t.listing.dialogs&&!m.has(b.id)&&pc(t,
b.id),r(b.id)&&(t.change(b.id),m.has(b.id)?(b.unackable||=m.get(b.id)!=="TIMELINE_NOT_FOUND",m.get(b.id)!=="PERMISSION_D\
ENIED"&&K(b)):b.unackable||gc(b,e,a[f],s))})}function pc(t,e){let i=t.change(e);!i||!t.mayHaveDialog(e)||(i.uncounted=!0,
(!i.dialog?.exists||i.dialog.markedUnread&&i.unsent?.markedUnread===void 0)&&_e(t))}function hc(t,e){if(e==="ack stored")
return{timeline:t.id,delivered_seq_id:String(t.complete)};if(e==="hide")return{timeline:t.id,floor_seq_id:String(t.hiddenAt)};
let i={timeline:t.id};return(t.rewound||t.read>t.readAcked)&&(i.read_seq_id=String(t.read)),!t.rewound&&t.cleared&&(i.floor_seq_id=
String(t.cleared)),i}function gc(t,e,i,n){let s=u(i.read_seq_id),o=u(i.floor_seq_id);e==="ack stored"?t.delivered=Math.max(
t.delivered,Math.min(u(i.delivered_seq_id),t.complete)):e==="hide"?o>=(t.hiddenAt??0)&&(t.hiding=void 0):(t.readAcked=Math.
max(t.readAcked,Math.min(s,t.read)),n&&s<=t.read&&(t.rewound=void 0,t.movedBack=!0,t.readAcked=s),o>=(t.cleared??0)&&(t.
cleared=void 0))}var Sr=64,Ft={with_previews:!0,max_bytes:262144};function Tr(t,e){l(e.newest)<e.floor&&(e.newest=void 0),e.newest!==e.saved?.
newest&&(e.newest?t.batch.puts.set(di(e.id),JSON.stringify(e.newest)):t.deleteKey(di(e.id)))}var xr=(t,e)=>JSON.stringify(
t)===JSON.stringify(e);async function Mr(t,e,i){if(!i.preview)return;let n=i.preview.newest??void 0,s=Object.keys(i.preview.
attributes??{}).length>0?i.preview.attributes:void 0;xr(e.attributes,s)||(e.attributes=s),e.unseen=e.overtaken||u(i.last_seq_id)<
e.complete,!e.unseen&&(e.previewed=u(i.last_seq_id),e.dialog?.exists&&n&&(e.activityMillis=0),e.activityMillis=Math.max(
e.activityMillis,A(n?.server_time)),xr(e.newest,n)||(e.newest=n),await Or(t,e,i))}function wi(t){t.newest=void 0,t.unseen=
!0,t.stale=!0}var at=t=>t.gateway.modern&&t.gateway.previews>0;var bc={quiet:100,age:1e3},vc={quiet:500,age:5e3},wc=256,yc=64,Ps=1e3,kc=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SY\
NC_PRIORITY_HIGH"];function fn(t,{first:e,last:i}){t.wanted=D(t.wanted,g(Math.max(e,N(t)),Math.min(i,t.complete)))}function As(t){
return t.wanted.length>0&&(t.wanted=t.intervals.reduce(C,t.wanted)),t.wanted}function xc(t){let e=As(t),i=t.complete+1;for(let[
n,{derived:s}]of[...t.parked].sort(([o],[r])=>o-r))s||(e=D(e,g(i,n-1)),i=n+1);return D(e,g(i,t.announced)).slice(0,yc)}function Sc(t){
let{quiet:e,age:i}=t.priority===I.OnScreen?bc:vc;return t.wanted.length>0?me:Math.min(t.lastPush+e,t.holeSince+i)}function Pr(t,e){
let i=e.reduce((r,a)=>Math.min(r,Sc(a)),1/0);if(t.now<i)return t.wakeAt(i);let n=e.slice(0,wc),s=n.map(r=>{let a=xc(r);return r.
revised=void 0,{timeline:r.id,after_seq_id:String(a[0].first-1),priority:kc[r.priority],only:a.map(c=>({first:String(c.first),
last:String(c.last)}))}});t.stats.pulls++;let o=Ne(n);M(t,"pull",{sync:{reader:t.config.user,limit:Ps,have:s}},async({sync:r,
problem:a})=>{if(r)return Tc(t,n,o,r);let c=n.find(({id:d})=>d===a?.metadata?.timeline);if(!c)return H(t,a);o(c.id)&&(a?.
title==="PERMISSION_DENIED"&&await dt(t,t.change(c.id))||(c.refused=Fe(t,t.change(c.id),a)))})}async function Tc(t,e,i,n){
Ve(t,n.history);let s=new Map(n.timelines?.map(o=>[o.timeline?.timeline,o]));for(let o of e){if(!i(o.id))continue;let r=s.
get(o.id),a=t.change(o.id).floor;if(q(o))continue;await W(t,o,Math.max(u(r?.timeline?.first_seq_id),u(r?.cursor?.floor_seq_id)));
let c=r?.messages??[];await Ar(t,o,c,r?.previous_digest);for(let d of c)await pn(t,o,{message:d});c.length===0&&o.floor===
a&&!(r??n).has_more&&K(o)}}var Mc=256,_s=(t,e)=>!e.revises&&!hn(t,e),Ds=(t,e)=>e.kind!=="append"||ct(t,e);async function _r(t,e,i){let[n,s]=await Cs(
t,e,i),o=await Pc(t,e,i,n);return!s&&!en(o)?[n]:[n,()=>{let{wished:a}=e.views;s&&t.change(e.id).views.pages.push(s),a.summaries=
o.summaries.reduce(D,a.summaries);for(let c of o.tags)a.tags.add(c);t.pending.add(e)}]}async function Cs(t,e,i){let n=i.
tag&&Bt(t)&&!e.left&&!e.refused&&!t.isFeed(e.id)?Mc:1/0,s=Math.max(N(e),Be(i.tag)+1),o=g(s,Math.min(i.last||e.complete,e.
complete)),{messages:r,next:a,lacks:c,passed:d,uncounted:m}=await Rs(t,e,i,o,Math.max(0,i.count),n),f=c>0&&a>=s&&!e.left,
b=Math.max(c,Bt(t)?m:d),P=f?Math.max(s,a+1-b):a+1,E={timeline:e.saved,messages:r,pending:t.outbox.filter(Z=>Z.timeline===
e.id&&Ds(i,Z)).map(Z=>({...Z})),loading:f,older:P>s&&(!e.left||!!x(e.intervals,P-1))},ce={...i,first:P,last:a},Te=!!e.withheld.
until&&t.isFeed(e.id);return f&&!Te&&!Oc(e,ce)?[E,ce]:[E]}function Oc(t,e){return t.views.pages.some(i=>yi(i,e)&&i.first===
e.first&&i.last===e.last)?!0:!x(t.intervals,e.last)&&us(t.wanted.reduce(D,t.intervals),e)}async function Pc(t,e,{tag:i,last:n},s){
if(t.isFeed(e.id)||e.complete===0)return se();let{fresh:o,wished:r}=e.views,a=await Dr(t,e,s,!!i);if(i&&(s.tagged=await $t(
t,e,i,de(e,{tag:i}).count),!n&&!s.loading&&!s.older&&(s.tagged.count=s.messages.length)),e.left)return se();let c=i&&!o.
tags.has(i)?[i]:[];return s.counting=a.length+c.length>0,se(a.filter(d=>!us(r.summaries,d)),c.filter(d=>!r.tags.has(d)))}
async function Rs(t,e,i,n,s,o){let r={messages:[],next:n.last,lacks:s,passed:0,uncounted:0},{gaps:a}=de(e,i),c=de(e,{}).
gaps,d=new Map;for(let m=1;r.next>=n.first;m++){let{next:f}=r,b=x(a,f)??x(c,f);if(b){r.next=b.first-1,m=0;continue}if(r.
lacks===0||!x(e.intervals,f))break;if(!d.has(f)){let ce=i.tag?m:Math.max(r.lacks,r.passed);for(let Te of await t.read(e,
g(Vo(e.intervals,f,ce),f)))d.set(l(Te),Te)}let P=d.get(f),E=ct(i,P);if(!E&&r.passed>=o)break;E&&_s(t,P)&&r.messages.push(
P),r.next--,E&&(st(P)||i.tag)?r.lacks--:(r.passed++,E&&r.uncounted++)}return r.messages.reverse(),r}var Cr=(t,e)=>t.unsentTags?.find(i=>i.tag===e)?.read??0;function gn(t,e){t.unsentTags=t.unsentTags?.some(e)?t.unsentTags.
filter(e):void 0}function Rr(t,e,i,n){let s=t.timelines.get(e);if(!s||s.left||!t.mayHaveDialog(e))return;let o=Math.min(
n,s.complete),r=Math.max(s.views.sentMarks.get(i)??0,de(s,{tag:i}).count?.read??0);o<=Math.max(Cr(s,i),r)||(gn(s,a=>a.tag!==
i),t.change(e).unsentTags=[...s.unsentTags??[],{tag:i,read:o}])}async function $t(t,e,i,n){if(!n||n.last<N(e))return xi();
let s={...n,read:Math.max(n.read,Cr(e,i))},o=Math.max(s.read+1,N(e));if(n.unread===0||n.firstUnread>=o)return s;let r=await Rs(
t,e,{tag:i},g(o,n.last),1/0,1/0),a=r.messages.filter(c=>st(c)&&$(c.sender)!==t.config.user);return r.next>=o?s:{...s,unread:a.
length,firstUnread:l(a[0])}}function Er(t,e){let{turn:i}=e,n=e.unsentTags.slice(0,ps),s=n.map(({tag:r,read:a})=>({tag:r,
read_seq_id:String(a)})),o={user:t.config.user,partial_success:!0,updates:[{timeline:e.id,read_tags:s}]};M(t,"ack read",
{update_dialogs:o},async({update_dialogs:r,problem:a})=>{ke(a)?t.link.tagsAt=t.now+Wt:!r&&j(a)?Lt(t,a):e.turn===i&&await Ac(
t,t.change(e.id),n,a?.title??r?.failed?.[0]?.error?.reason)})}async function Ac(t,e,i,n){if(n&&t.emit({kind:"refused",timeline:e.
id,reason:n}),n==="PERMISSION_DENIED"){e.unsettable=!0;return}for(let{tag:s,read:o}of i){e.views.sentMarks.set(s,o),await bn(
t,e,Be(s),async a=>a.replies=await $t(t,e,s,a.replies));let r=de(e,{tag:s});r.count?.count&&ki(t,e,{...r,count:await $t(
t,e,s,r.count)})}gn(e,s=>!i.includes(s)),Ht(e)}var De="DIVERGED",qs=256,Ls=(t=[],e)=>t.filter(i=>i!==e),Ir=(t,e)=>[...Ls(t,e),e].slice(-qs),vn=(t,e)=>$(e?.sender)===t.
config.user,Es=class{constructor(e,i,n,s){this.r=e;this.t=i;this.equal=n;this.first=s}r;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){
let{r:i,t:n}=this,s=l(e.revises);this.#e.set(l(e),e),this.#t.has(s)||this.#t.set(s,u(e.revises.revision)-1),!(!e.revises.
redacted||!vn(i,e)||s<this.first||x(n.intervals,s))&&this.recalls.push({...await Is(i,n,s),reason:s>this.equal?De:""})}async takeMessage(e){
let{r:i,t:n,equal:s}=this,o=l(e),r=this.#e.get(l(e.revision)),a=vn(i,e)&&F(e);if(a&&(this.writes=this.writes.filter(P=>Nt(
P)!==a.target||F(P)?.key!==a.key)),o<=s&&l(e.revision)<=s)return;if(e.revision?.redacted){if(!vn(i,e)&&!vn(i,r))return;o<=
s?this.recalls.push(await Is(i,n,o)):this.#i(e);return}let{type:c,payload:d,attributes:m}=e,f=ze(n,A(e.server_time)),b={
timeline:n.id,type:c,payload:d,attributes:m,maybe:!0,restored:yn(n),expiresMillis:f};if(o>s&&e.sender===i.reader)this.writes.
push({...b,kind:"append",id:e.message_id,clientTime:e.client_time});else if(o<=s&&r?.sender===i.reader){let P=i.config.overwritingEdits?
void 0:this.#t.get(o)??0;this.writes.push({...b,kind:"edit",id:r.message_id,target:o,expectedRevision:P})}}#i(e){this.writes=
this.writes.filter(i=>i.id!==e.message_id),e.sender!==this.r.reader&&(this.t.recalled=Ir(this.t.recalled,e.message_id))}async adapt(e){
let{r:i,equal:n}=this,s=await i.get(this.t,e.target);if(!s||e.reason===De)return;if(e.target>n&&e.kind==="recall")return this.#i(
s),z(i,e);if(e.reason)return;let o=this.writes.find(a=>a.target===e.target||a.kind==="append"&&a.id===s.message_id),r=this.#t.
get(e.target);if(e.target>n&&o)Object.assign(o,{type:e.type,payload:e.payload,attributes:e.attributes}),z(i,e);else if(e.
target<=n&&r!==void 0){if(this.writes=this.writes.filter(a=>a!==o),e.expectedRevision===void 0)return;e.expectedRevision=
r+Math.max(0,e.expectedRevision-u(s.revision?.revision)),Vt(i,e)}}};async function Gt(t,e,i,n){let s=new Es(t,e,i,n),o=(await t.
read(e,g(Math.max(1,n)))).filter(r=>!r.source);for(let r of o)l(r)>i&&l(r.revises)>0&&await s.takeEntry(r);for(let r of o)
r.revises||await s.takeMessage(r);for(let r of t.outbox)r.timeline===e.id&&r.target>0&&r.state!=="sending"&&r.state!=="s\
ent"&&await s.adapt(r);for(let r of s.writes)Nt(r)>i&&(r.reason=De);return[...s.recalls,...s.writes.filter(r=>!ut(t,r.expiresMillis))]}
async function Is(t,e,i){return{kind:"recall",id:await ri(`${t.reader} ${t.account.history} ${i}
`),timeline:e.id,target:i,restored:!0}}function js(t,e,i){for(let n of t.outbox)n.timeline!==e.id||n.state==="sending"||
n.reason===De||(n.state==="sent"?z(t,n):n.target>i&&fe(t,n,De));Us(t,e,i)}function Us(t,e,i){for(let n of t.outbox)n.timeline!==
e.id||n.state==="sending"||n.reason===De||Nt(n)>i&&fe(t,n,De);gn(e,n=>n.read<=i),e.expired=e.expiredMillis=void 0,wn(e),
t.dropSummaries(e,g(1))}function lt(t,e,i,n=""){let s=t.outbox.filter(o=>o.timeline===e.id&&Kt(o)&&i.length>0);for(let o of i){
if(Je(t,e.id,o.id))continue;let r=Ti(t,o);r.maybe=!!o.maybe,o.expiresMillis&&(r.expiresMillis=o.expiresMillis),o.restored&&
(r.restored=!0),o.reason||n?fe(t,r,o.reason||n):Ke(t,r)}for(let o of s){let r=Ns(t);z(t,o),o.order=r,t.outbox.push(o),Ke(
t,o)}}async function qr(t,e,i){e.recalled?.includes(i.message_id)&&(e.recalled=Ls(e.recalled,i.message_id),i.revision?.redacted||
lt(t,e,[await Is(t,e,l(i))]))}function Lr(t,e){return!!t.restored&&t.kind==="recall"&&(e?.title==="REDACTED"||e?.title===
"MESSAGE_NOT_FOUND")}function jr(t,e,i){t.floor=Math.min(t.floor,Math.max(1,i)),t.clearedTo&&t.clearedTo<=e+1?(t.cleared=
t.clearedTo,t.floor=Math.max(t.floor,t.clearedTo),t.hiddenAt===t.clearedTo&&(t.hiding=!0)):t.clearedTo=void 0,t.hiddenAsked=
!1,t.hiding||(t.hiddenAt=void 0)}function Si(t,e,i){!i&&!t.account.quit?.includes(e)||(t.account.quit=(i?Ir:Ls)(t.account.
quit,e),t.storeAccount())}async function Ur(t){for(let e of t.account.quit??[])if(t.timelines.get(e)?.listed){if(t.account.
missed)Si(t,e,!1);else if(t.account.restored){let i=await ri(`${t.reader} ${t.account.history}
`);Je(t,e,i)||Ti(t,{kind:"leave",id:i,timeline:e})}}t.account.restored&&(t.account.restored=void 0,t.storeAccount())}function Nr(t){
let e=t.timelines.get(t.inbox);return!t.account.restored||t.hasWholeInbox()&&(e.doubt===y.NoDoubt||e.refused)}var kn=(t,e)=>!!t.config.maxBehind&&(t.isConversation(e.id)||e.id===t.inbox);function Mi(t,e,i){return kn(t,e)&&!q(e)&&i-
e.complete>t.config.maxBehind}function Fr(t,e){return e.priority===I.Background||e.subscribed||e.probed||t.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||kn(t,e)}async function Br(t,e){t.emit({kind:"skipped",timeline:e.id,from:e.complete+
1,to:e.announced}),e.id===t.inbox?Jt(t,!0):(t.drop(e,g(1)),wn(e),e.stale||=e.counted<e.announced,e.previewed<e.announced&&
wi(e)),e.turn++,e.wanted=[],zt(t,e),await Fs(t,e,e.announced)}async function Fs(t,e,i){i>e.complete&&(e.complete=i,e.delivered=
i,e.consumed=i,e.announced=Math.max(e.announced,i),e.counted=Math.max(e.counted,i),e.digest="",Qt(t,e)),await Ce(t,e)}async function $r(t,e,i,n,s){let o=A((await t.get(e,n))?.server_time)||+s;for(let r of t.timelines.values()){let a=r.left&&
r.leftAt||1/0;r.doubt!==y.Restored||t.isFeed(r.id)||a<=i||(t.change(r.id).leftAt=void 0,o&&a>n&&(r.lostAfterMillis=Math.
min(o,r.lostAfterMillis??o)))}B(t)}var Hr=t=>t.left&&t.doubt===y.Restored&&!t.leftAt;async function Oi(t,e,i){if(!e.lostAfterMillis)
return;let n=(await t.read(e,g(1,i-1))).find(o=>A(o.server_time)>e.lostAfterMillis);if(!n)return;e.lostAfterMillis=void 0;
let s=await Gt(t,e,l(n)-1,1);lt(t,e,s.filter(o=>o.kind!=="recall"),Pi)}var _c=900;async function Dc(t,e){let i=new Map([[e.complete+1,await oi(e.id)]]);e.complete>0&&e.digest&&i.set(e.complete,
e.digest);let n=e.intervals.at(-1)?.last;n&&i.set(n,(await t.get(e,n)).digest);let s=e.intervals[0]?.first??1/0;for(let a=0,
c=e.complete+1;c>s;a=Math.max(1,2*a)){c=Math.max(e.complete-a,s);let d=await t.get(e,c);d&&i.set(c,d.digest)}let o=e.between?
await t.read(e,e.between):[],r=Math.floor(o.length/_c)+1;for(let[a,c]of o.entries())(a%r===0||a===o.length-1)&&i.set(l(c),
c.digest);return[...i].sort(([a],[c])=>a-c).map(([a,c])=>({seq_id:String(a),digest:c}))}function Bs(t,e){let i=u(e.differs_at_seq_id);
return i>0&&i<=t.complete||u(e.timeline?.last_seq_id)<t.complete}function Cc(t,e){let i=u(e.equal_to_seq_id),n=Math.max(
1,u(e.timeline?.first_seq_id)),s={first:Math.max(i,n),last:u(e.differs_at_seq_id)},o=s.first!==t.between?.first||s.last!==
t.between.last,r=Ct(t.intervals,{first:Math.max(i+1,n),last:s.last-1});return t.between=Bs(t,e)&&o&&r.length>0?s:void 0,
!!t.between}async function Wr(t,e){let i=await Dc(t,e),{announced:n,complete:s,turn:o}=e;M(t,"verify",{verify:{timeline:e.
id,points:i}},async({verify:r,problem:a})=>{if(e.turn!==o||t.change(e.id).complete!==s||a?.title==="PERMISSION_DENIED"&&
await dt(t,e))return;let c=a?.title==="TIMELINE_NOT_FOUND";!r&&!c&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=Fe(t,e,a):(!r||
!Cc(e,r))&&await Rc(t,e,r,c,n)})}async function Rc(t,e,i,n,s){if(e.id===t.inbox&&e.doubt===y.Restored){let o=i?Bs(e,i):n,
r=u(i?.timeline?.first_seq_id),a=u(i?.equal_to_seq_id),c=Math.max(a,r>=e.floor?r-1:0);await $r(t,e,a,o?c:e.complete,o)}n?
await Ic(t,e,s):i?await Ec(t,e,i,s):await W(t,e,e.complete+2),e.doubt===y.Restored&&Us(t,e,u(i?.equal_to_seq_id)),e.doubt=
y.NoDoubt,e.lostAfterMillis=void 0,await Ce(t,e)}async function Ec(t,e,i,n){if(e.fromNow)return;let s=u(i.timeline?.first_seq_id),
o=u(i.timeline?.last_seq_id),r=u(i.equal_to_seq_id);if(r===0&&await Oi(t,e,s),e.lostAfterMillis=void 0,Bs(e,i)){let a=x(
e.intervals,e.complete),c=a?a.first-1:e.complete;e.selections&&r>0&&(c=r);let d=Math.min(Math.max(r,c),o);t.stats.differences++,
t.emit({kind:"diverged",timeline:e.id,from:e.complete,to:d});let m=await Gt(t,e,r,s);await Kr(t,e,r,d),js(t,e,r),lt(t,e,
m)}else e.doubt===y.Restored&&lt(t,e,await Gt(t,e,e.complete,s));e.complete>0&&!x(e.intervals,e.complete)&&(e.digest=""),
e.doubt===y.Restored&&(Re(t,e),await Vr(t,e,e.complete),wi(e),jr(e,r,s),e.read=Math.min(e.read,e.complete),e.readAcked=e.
delivered=0,Gr(t,e)),e.announced===n&&(Re(t,e),e.announced=e.complete),e.announced=Math.max(e.announced,o),await W(t,e,s)}
function Gr(t,e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==t.inbox,e.subscribed=e.unackable=!1}async function Ic(t,e,i){
e.complete===0&&e.role&&t.emit({kind:"deleted",timeline:e.id,from:0}),await $s(t,e,i),e.role&&await Ai(t,e)}async function $s(t,e,i){
e.complete>0&&t.emit({kind:"deleted",timeline:e.id,from:e.complete}),e.left&&await Oi(t,e,e.complete+1);let n=e.announced;
for(let o of["rewound","hiding","hiddenAt","joinedMillis","attributes"])e[o]=void 0;e.clearedTo=void 0;let s=e.doubt===y.
Restored&&!e.left?await Gt(t,e,0,1):[];await Kr(t,e,0,0),js(t,e,0),lt(t,e,s.filter(o=>o.kind==="append"),"TIMELINE_NOT_F\
OUND"),e.floor=1,e.stale=e.listed=!1,n!==i&&(e.announced=n)}async function Vr(t,e,i){if(e.id!==t.inbox)for(let n of await t.
read(e,g(1))){if(n.source||l(n.revision)<=i)continue;let s=g(l(n),l(n));t.drop(e,s),e.wanted=D(e.wanted,s)}}async function Kr(t,e,i,n){
t.drop(e,g(i+1)),await Vr(t,e,i),wi(e),(e.cleared??0)>n+1&&(e.cleared=void 0),(e.hiddenAt??0)>n+1&&(e.hiddenAt=void 0,e.
hiding=void 0),Re(t,e),e.complete=e.announced=n,e.digest=n===0?await oi(e.id):(await t.get(e,n))?.digest??"";for(let s of[
"read","readAcked","delivered","consumed"])e[s]=Math.min(e[s],n);e.floor=Math.min(e.floor,n+1),e.wanted=C(e.wanted,g(n+1)),
Gr(t,e)}var qc=200,Lc=256;function jc(t){let e=new Map;for(let i of[...t.pending].sort((n,s)=>s.priority-n.priority||ie(n.id,s.id))){
let n=!1,s=(d,m)=>{!m||i.refused||i.left||(n=!0,e.has(d)||e.set(d,[]),e.get(d).push(i))};Jr(t,i);let o=i.doubt===y.NoDoubt;
s("verify",!o);let r=Fr(t,i);s("subscribe",o&&i.priority>I.Background&&!i.subscribed&&!i.unfollowable&&!r),s("unsubscrib\
e",i.priority===I.Background&&i.subscribed);let a=o&&(r||i.stale&&!vi(i)||!!i.joinedMillis);n||=a,s("count",a&&(!i.joinedMillis||
t.hasWholeInbox())),s("pull",!q(i)&&(i.announced>i.complete||As(i).length>0));let c=i.id!==nt||!!t.config.withoutPushes;
s("ack stored",c&&!q(i)&&!i.unackable&&i.complete>i.delivered),s("ack read",o&&vi(i)),s("hide",o&&!i.unackable&&!!i.hiding&&
!i.cleared),n||=!!i.unsent,s("update",o&&!!i.unsent&&wr(t,i)),s("ask hidden",!t.listing.dialogs&&!q(i)&&!i.stale&&ea(i,at(
t))),s("audience",o&&Xr(t,i)),s("select",t.link.knowsTags&&!q(i)&&(i.views.pages.length>0||en(i.views.wished))),s("mark \
tags",t.link.knowsTags&&o&&!!i.unsentTags&&!i.unsettable),n||t.pending.delete(i)}return e}async function zr(t){let e=t.link;
if(t.now<e.pausedUntil)return t.wakeAt(e.pausedUntil);if(!e.greeted||ia(t)){e.busy.has("count")||Hs(t);return}let i=jc(t),
n=(o,r,a=o)=>i.has(a)&&!e.busy.has(o)&&r(t,i.get(a));n("subscribe",Uc),e.busy.has("unsubscribe")||Nc(t,i.get("unsubscrib\
e")?.[0]),n("count",xn),await n("verify",(o,r)=>Wr(o,r.find(a=>a.id===o.inbox)??r[0])),n("pull",Pr),Yr(t),n("audience",(o,[
r])=>Zr(o,r)),n("ack read",(o,r)=>un(o,"ack read",r)),n("ack read",(o,r)=>un(o,"hide",r),"hide");let s=t.now>=(e.outboxPausedUntil??
t.now);s&&n("ack read",yr,"update"),Bt(t)?(s&&n("ack read",(o,[r])=>Er(o,r),"mark tags"),n("select",Qr)):(i.has("select")||
i.has("mark tags"))&&t.wakeAt(e.tagsAt),n("count",(o,r)=>ta(o,r.slice(0,_i)),"ask hidden"),n("ack stored",(o,r)=>Fc(o)&&
un(o,"ack stored",r)),e.live&&!e.busy.has("count")&&Nr(t)&&na(t)}function Uc(t,e){let i=e.slice(0,Lc),n=i.map(s=>{s.subscribed=
!0;let o=s.fromNow?0:s.complete;return{timeline:s.id,after_seq_id:String(o),newest:s.fromNow,digest:o?s.digest:""}});M(t,
"subscribe",{subscribe:{timelines:n}},s=>{if(!s.done){H(t,s.problem);for(let o of i)o.subscribed=!1,t.change(o.id)}})}function zt(t,e){
e.subscribed&&t.link&&t.gateway.unfollowed.push(e.id),e.subscribed=!1}function Nc(t,e){let i=t.gateway;i.unfollowed=i.unfollowed.
filter(n=>!t.timelines.get(n)?.subscribed),i.unfollowed.length===0&&e&&zt(t,e),i.unfollowed.length>0&&M(t,"unsubscribe",
{unsubscribe:i.unfollowed.shift()},()=>{})}function Fc(t){let e=t.link;return e.ackAt??=t.now+qc,t.now<e.ackAt?(t.wakeAt(
e.ackAt),!1):(e.ackAt=void 0,!0)}function Bc(t,e,i){return st(i)&&!i.revision?.redacted&&!i.source?.gone&&l(i)>e.read&&$(i.sender)!==t.config.user}var Di={
unread:0,unreadMentions:void 0,nextMention:void 0};function sa(t,e,i,n){Bc(t,e,n)&&(i.unread++,bs(n,t.config.user)&&(i.unreadMentions=
(i.unreadMentions??0)+1,i.nextMention??=l(n)))}function $c(t,e,{revises:i,attributes:n}){return l(i)>e.read&&(!!e.unreadMentions||
bs({attributes:n},t.config.user))}function oa(t,e,i){let n=l(i);if(!(n<=e.counted||t.isFeed(e.id))){if(n!==e.counted+1||
i.revises?.redacted||$c(t,e,i)){e.uncounted=!0;return}sa(t,e,e,i),e.counted=n}}async function Ws(t,e,i){let n=Math.max(e.
read+1,N(e)),s=e.selections&&e.newest&&i===e.complete?Math.min(i,l(e.newest)):i,o=de(e,{}).gaps;for(let a=n;a<=s;){let c=x(
e.intervals,a)??x(o,a);if(!c)return;a=c.last+1}let r={...Di};for(let a of await t.read(e,g(n,s)))sa(t,e,r,a);return r}async function ra(t,e){
if(!e.uncounted||t.isFeed(e.id))return;let i=Math.max(e.complete,e.counted),n=await Ws(t,e,i);n?(Object.assign(e,n),e.counted=
i):e.stale=!0,e.uncounted=!1}var Hc=100;function hn(t,e){return e.type==="tidemark.participation"&&e.timeline===t.inbox&&!e.source&&!e.sender}async function aa(t,e){
let{timeline:i="",event:n}=e.attributes??{};if(!cr(i)||t.isFeed(i))return;_e(t);let s=t.change(i);if(n==="joined"||n==="\
changed")n==="joined"&&Si(t,i,!1),await Wc(t,n,e,s);else if(n==="removed"){if(s?.left||t.emit({kind:"left",timeline:i}),
!s)return;await Ai(t,s),s.leftAt=l(e),rr(s,e.attributes)}else if(n==="deleted"){if((!s||s.complete===0&&!s.left)&&t.emit(
{kind:"deleted",timeline:i,from:0}),!s)return;await $s(t,s,s.announced),await Ai(t,s)}}async function Wc(t,e,i,n){let{timeline:s="",
role:o,first_seq_id:r=""}=i.attributes??{},a=Math.max(1,/^\d{1,15}$/.test(r)?u(r):0);n||(n=await t.create(s,a-1),n.floor=
a,n.joinedMillis=A(i.server_time)),mt(t,n),n.role=o,n.listed=!0,n.returned=!1,t.emit({kind:e,timeline:s,role:n.role,to:a}),
await W(t,n,a)}async function Ci(t,e,i){e.joinedMillis&&(e.joinedMillis=void 0,await Fs(t,e,i))}function da(t,e){let i=u(
e.last_seq_id);return A(e.last_server_time)<t.joinedMillis?i:Math.max(0,i-Hc)}function ca(t,e){zt(t,e),e.turn++,Object.assign(
e,ui),e.overtaken=!0}function mt(t,e){ca(t,e),e.left&&e.doubt===y.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),
e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=li(),e.stale=!0,e.unseen=!0}async function Ai(t,e){e.doubt===
y.Suspected&&(e.doubt=y.NoDoubt),e.joinedMillis=void 0,await Ce(t,e),ca(t,e),e.left=!0,e.leftAt=void 0,e.listed=!1,e.role=
void 0,e.rewound=void 0,e.cleared=void 0,e.hiding=void 0,e.clearedTo=void 0,e.unsent=void 0,e.audience=void 0,(t.account.
missed||e.doubt===y.Restored)&&ye(e,e.complete+1)}function la(t,e){Re(t,e),e.announced=e.complete,e.wanted=[],Object.assign(
e,Di),e.stale=!1;for(let i of t.outbox)i.timeline===e.id&&i.state==="sent"&&z(t,i)}function Gs(t){let e=String(t??"").replace(
"PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}async function Or(t,e,i){let n=Gs(i.preview?.
role);if(n===e.role)return;if(!n)return void await dt(t,e);Object.assign(e,It);let s=e.role?"changed":"joined";e.role=n,
(t.account.missed||e.returned)&&t.emit({kind:s,timeline:e.id,role:n,to:u(i.first_seq_id)}),e.returned=!1}async function dt(t,e){
if(!e.unaccounted)return!1;t.emit({kind:"left",timeline:e.id});let{rewound:i,cleared:n,hiding:s,unsent:o}=e;return await Ai(
t,e),Object.assign(e,{rewound:i,cleared:n,hiding:s,unsent:o}),!0}function Jt(t,e){e&&B(t),!!t.account.missed!==e&&(t.account.
missed=e,t.storeAccount())}function ua(t,e,i){if(e.subscribed=!1,!e.left){if(e.role&&!e.resubscribed&&i.title==="PERMISS\
ION_DENIED"){e.resubscribed=!0;return}e.unfollowable=Fe(t,e,i),t.link.live||=e.unfollowable&&e.id===t.inbox}}function ma(t,e){
for(let i of t.outbox)i.timeline===e.id&&(i.state==="sending"&&(i.state="unknown"),z(t,i));t.drop(e,g(1)),Re(t,e),zt(t,e),
e.turn++,Yt(t,e.id,!!e.dialog?.exists),t.deleteKey(Ji(e.id)),t.deleteKey(di(e.id)),t.timelines.delete(e.id),t.pending.delete(
e)}var Gc=16,Vc=6e4,yi=(t,e)=>(t.tag??"")===(e.tag??"")&&!t.withoutReplies==!e.withoutReplies,ct=(t,e)=>!F(e)&&(!t.tag||G(e).
includes(t.tag))&&!(t.withoutReplies&&re(e));function wn(t){t.selections=void 0,t.views=li()}function de(t,e){let{tag:i="",
withoutReplies:n=!1}=e;return t.selections?.find(s=>yi(s,e))??{tag:i,withoutReplies:n,gaps:[],fetchedMillis:0}}function ki(t,e,i){
let n=e.selections??[],s=n.slice(0,-Gc).filter(r=>r.tag&&t.now-r.fetchedMillis>Vc);for(let{tag:r}of s)r!==i.tag&&e.views.
fresh.tags.delete(r);let o=n.filter(r=>!s.includes(r)&&!yi(r,i));e.selections=[...o,{...i,fetchedMillis:t.now}]}function Tn(t,e){
t.selections&&=t.selections.map(i=>({...i,gaps:e(i)}))}async function fa(t,e,i){if(t.isFeed(e.id))return;let n=ne(l(i));
e.views.fresh.summaries=D(e.views.fresh.summaries,n),Sn(e,i),Tn(e,o=>!o.tag||ct(o,i)?o.gaps:D(o.gaps,n));let s=F(i);s&&$(
i.sender)===t.config.user&&await ha(t,e,l(i),s),fi(i)&&await Kc(t,e,i)}async function Kc(t,e,{revises:i,attributes:n}){let s=ne(
l(i));e.views.unrevised=C(e.views.unrevised,s),Tn(e,r=>yi(r,{})||!ct(r,{attributes:n})?r.gaps:C(r.gaps,s));let o=await t.
get(e,s.first);(!o||u(o.revision?.revision)+1!==u(i.revision))&&Mn(e),Sn(e,o),Sn(e,{attributes:n})}var Bt=t=>!!t.link?.knowsTags&&
t.now>=t.link.tagsAt;function pa(t,e){t.link.knowsTags=e,!!t.account.mentions!==e&&(t.account.mentions=e,t.storeAccount(),
e&&B(t))}function Jr(t,e){if(!Bt(t)||t.isFeed(e.id))for(let i of e.views.pages.splice(0))fn(e,i)}function Qr(t,e){for(let i of e){
let{pages:[n],countAt:s}=i.views;if(n)return zc(t,i,n);if(t.now>=s)return ga(t,i);t.wakeAt(s)}}function Vs(t,e,i,n){let{
turn:s,complete:o}=e;M(t,"select",i,async r=>{let a=r.problem,c=u((r.read?.timeline??r.count_tags)?.last_seq_id);e.turn!==
s||q(t.change(e.id))||(ke(a)?t.link.tagsAt=t.now+Wt:(a?a.title==="TIMELINE_NOT_FOUND":c<o)?K(e):a?(a.title!=="PERMISSION\
_DENIED"||!await dt(t,e))&&(e.refused=Fe(t,e,a)):await n(r))})}function zc(t,e,i){let n={timeline:e.id,reader:t.config.user,
before_seq_id:String(i.last+1),limit:Math.min(i.last+1-i.first,Ps),with_summaries:!0,with_previous_digests:!0,without_reactions:!i.
tag,without_replies:i.withoutReplies,tags:i.tag?[i.tag]:[]};e.views.unrevised=[g(1,i.last)],e.views.asking=se(e.views.unrevised),
t.stats.pulls++,Vs(t,e,{read:n},s=>(e.views.pages=[],Jc(t,e,i,s.read??{})))}async function Jc(t,e,i,n){let{timeline:s,messages:o=[]}=n;
await W(t,e,Math.max(u(s?.first_seq_id),u(n.floor_seq_id)));let r=C(e.views.unrevised,g(1,Math.max(e.floor-1,u(n.next_seq_id)))),
a=[];for(let[d,m]of o.entries()){let f=l(m),b=n.previous_digests?.[d];if(x(r,f)&&!x(e.intervals,f)){if(!b||!await zs(t,e,
m,b)){On(t,e,f);break}t.put(e,m),a=D(a,ne(f)),f===e.complete&&(e.digest=m.digest??"")}r=C(r,ne(f))}for(let d of a)t.emit(
{kind:"loaded",timeline:e.id,from:d.first,to:d.last});if(q(e))return;u(s?.last_seq_id)===e.complete&&(e.digest||=s?.digest??
"");let c=de(e,i);r.length>0&&ki(t,e,{...c,gaps:r.reduce(D,c.gaps)}),await Ks(t,e,o.map(l),n.summaries??[],u(s?.last_seq_id))}var Qc=200,Js=100,xi=t=>({count:u(t?.count),last:u(t?.last_seq_id),read:u(t?.read_seq_id),unread:u(t?.unread),firstUnread:u(
t?.first_unread_seq_id)}),Qs=t=>({seq:t,at:0,reactions:[],replies:xi()});function Sn({views:t},e){for(let i of G(e))for(let n of[
t.fresh,t.asking])n.summaries=C(n.summaries,ne(Nt(e))),n.tags.delete(i)}function Ht({views:t}){for(let e of[t.fresh,t.asking])
e.replies=[],e.tags.clear()}function Mn({views:t}){t.fresh=se(),t.asking=se()}var ba=(t,e,{first:i,last:n})=>Ae(t.store,
Ue(e.id,i),Ue(e.id,n));async function bn(t,e,i,n){if(!x(e.intervals,i))return;let s=Ue(e.id,i),o=t.batch.puts.get(s),r=t.
batch.deletes.some(([c,d])=>c<=s&&s<=d),a=Qs(i);o?a=JSON.parse(o):r||(a=(await ba(t,e,ne(i)))[0]??a),await n(a),t.batch.
puts.set(s,JSON.stringify(a))}function va(t,{key:e,removed:i}){t.reactions.some(n=>n.key===e)||t.reactions.push({key:e,count:0,
own:!1}),t.reactions=t.reactions.map(n=>n.key===e?{key:e,count:n.count-Number(n.own)+ +!i,own:!i}:n).filter(n=>n.count>0)}
function ha(t,e,i,n){return e.views.reacted=i,bn(t,e,n.target,s=>i>s.at&&va(s,n))}function ga(t,e){let{wished:i}=e.views,
n=[...i.tags].slice(0,Js),s=[];for(let r of i.summaries)for(let a=r.first;a<=r.last&&s.length<Js;a++)s.push(a);s.length<
Js&&(e.views.countAt=t.now+Qc),e.views.asking=se(i.summaries,n);let o={timeline:e.id,reader:t.config.user,tags:n,seq_ids:s.
map(String)};Vs(t,e,{count_tags:o},async({count_tags:r={}})=>{await Ks(t,e,s,r.summaries??[],u(r.last_seq_id));for(let a of r.
counts??[])ki(t,e,{...de(e,a),count:xi(a)}),e.views.wished.tags.delete(a.tag);for(let a of e.views.asking.tags)e.views.fresh.
tags.add(a)})}async function Ks(t,e,i,n,s){let{fresh:o,asking:r,wished:a,reacted:c}=e.views;if(!(s<c)){for(let d of i)t.
deleteKey(Ue(e.id,d)),a.summaries=C(a.summaries,ne(d)),x(r.summaries,d)&&x(e.intervals,d)&&(o.summaries=D(o.summaries,ne(
d))),x(r.replies,d)&&(o.replies=D(o.replies,ne(d)));for(let d of n){let m=(d.reactions??[]).map(b=>({key:b.key,count:u(b.
count),own:!!b.own})),f=xi(d.replies);await bn(t,e,l(d),b=>Object.assign(b,{at:s,reactions:m,replies:f}))}}}async function Dr(t,e,i,n){
let s=i.messages.map(l),o=n||s.length===0?s.map(ne):[g(s[0],s.at(-1))],r=new Map;for(let d of o)for(let m of await ba(t,
e,d))r.set(m.seq,m);for(let d of t.outbox){let m=d.timeline===e.id&&!d.reason&&F(d);if(!m)continue;let f=r.get(m.target)??
Qs(m.target);r.set(f.seq,f),(d.state!=="sent"||d.seqId>f.at)&&va(f,m)}let{fresh:a}=e.views,c=[];i.summaries={};for(let d of i.
messages){let{seq:m,replies:f,reactions:b}=r.get(l(d))??Qs(l(d));x(a.summaries,m)&&(f.count===0||x(a.replies,m))||(c=D(c,
ne(m)));let E=d.revision?.redacted?[]:b;E.length+f.count!==0&&(i.summaries[m]={reactions:E,replies:await $t(t,e,We(m),f)})}
return c}var Yc=500,Xc=6e4;function wa(t,e){if(!(Math.abs(e-(t.account.offsetMillis??0))<=Yc)){t.account.offsetMillis=e,t.storeAccount(),
t.expiryDue=0;for(let i of t.timelines.values())i.expiryDue=0}}var ft=(t,e=t.now)=>t.clusterMillis(e),ze=(t,e=0)=>ve(t)?
e+ve(t):void 0,ut=(t,e=1/0)=>e<=ft(t);function Ys(t,e,i){let n=ze(e,A(i.server_time));return ut(t,n)||(e.expiryDue=Math.
min(e.expiryDue,n)),ut(t,n)}async function ya(t){let e=ft(t),i=new Set(t.touched),n=s=>t.expiryDue=Math.min(t.expiryDue,
s);if(e>=t.expiryDue){t.expiryDue=1/0;for(let s of t.timelines.values())e>=s.expiryDue?i.add(s):n(s.expiryDue)}for(let s of[
...i].sort((o,r)=>ie(o.id,r.id)))t.timelines.has(s.id)&&(await el(t,s),n(s.expiryDue));for(let s of t.outbox){let o=Zc(t,
s);!o||s.state==="sending"||(ut(t,o)?z(t,s):n(o))}t.expiryDue<1/0&&t.wakeAt(t.now+Math.min(t.expiryDue-e,Xc))}function Zc(t,e){
let i=t.timelines.get(e.timeline);return e.kind!=="edit"||!ve(i)?e.expiresMillis:e.target<=(i.expired??0)?ze(i,i.expiredMillis):
e.expiresMillis??ze(i,ft(t,e.sinceMillis))}async function el(t,e){if(e.expiryDue=1/0,tl(t,e),e.expired&&!e.withheld.until&&
!ut(t,ze(e,e.expiredMillis))&&(t.change(e.id),e.expired=e.expiredMillis=void 0,e.stale=e.unseen=!0,Mn(e)),!ve(e))return;
await il(t,e);let i;for await(let n of xa(t,e,1)){if(!Ys(t,e,n))break;i=n}e.newest&&Ys(t,e,e.newest)&&(l(e.newest)>l(i)&&
(i=e.newest),e.newest=void 0,Object.assign(e,Di)),i&&ka(t,e,l(i),A(i.server_time))}function tl(t,e){let i=e.withheld;i.last>
0&&(l(e.newest)<=i.last&&(e.newest=void 0),ka(t,e,i.last,i.millis),i.last=0),ut(t,i.until)&&(i.until=void 0,t.change(e.id)),
e.expiryDue=Math.min(e.expiryDue,i.until??1/0)}function ka(t,e,i,n){let s=g(1,i);t.drop(t.change(e.id),s),e.wanted=C(e.wanted,
s),!(s.last<N(e))&&(t.emit({kind:"expired",timeline:e.id,from:N(e),to:s.last}),e.expired=s.last,e.expiredMillis=n,e.uncounted=
!0)}async function*xa(t,e,i){let n=1;for(let s of e.intervals)for(let o=Math.max(i,s.first);o<=s.last;o+=n,n=Math.min(2*
n,an))yield*await t.read(e,g(o,Math.min(s.last,o+n-1)))}async function il(t,e){let i=t.timelines.get(t.inbox);if(!(!i||t.
isConversation(e.id))){for await(let n of xa(t,i,e.copiesFrom))if(e.copiesFrom=l(n),!(n.source?.timeline!==e.id||n.source.
gone)){if(!Ys(t,e,n))return;t.put(t.change(i.id),{...we(n,{}),source:{...n.source,gone:!0}})}}}var nl=8,sl=131072;function Je(t,e,i){return t.outbox.find(n=>n.timeline===e&&n.id===i)}var Ns=t=>(t.outbox.at(-1)?.order??
0)+1;function Ti(t,e){let{kind:i,id:n,timeline:s,target:o=0,type:r="",payload:a="",attributes:c,clientTime:d=""}=e,m={kind:i,
id:n,timeline:s,target:o,type:r,payload:a,attributes:{...c},clientTime:d,order:Ns(t),state:"queued",seqId:0,reason:"",attempts:0,
sinceMillis:t.now,maybe:!1};return e.expectedRevision!==void 0&&(m.expectedRevision=e.expectedRevision),t.outbox.push(m),
pt(t,m,"queued"),m}function Vt(t,e){t.batch.puts.set(ci(e.order),JSON.stringify(e))}function pt(t,e,i){e.state=i,i==="se\
nt"&&or(t,e),i==="sent"&&ht(e)&&(e.expiresMillis=ze(t.timelines.get(e.timeline),ft(t)),e.expiresMillis||delete e.expiresMillis),
xs(t,e),Vt(t,e),t.emit({kind:"outbox",timeline:e.timeline,operation:{...e}})}var Ke=(t,e)=>pt(t,e,e.maybe?"unknown":"que\
ued");function fe(t,e,i){e.reason=i,pt(t,e,e.maybe?"unknown":"rejected")}function z(t,e){t.outbox=t.outbox.filter(i=>i!==
e),e.state!=="sent"&&xs(t,e),t.deleteKey(ci(e.order)),t.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async function Xs(t,e,i){
let n=Je(t,e.id,i.message_id);n&&n.state!=="sent"&&(n.maybe||n.state==="sending")&&i.sender===t.reader&&await ol(n,i)&&(n.
seqId=l(i),n.reason="",delete n.detail,ht(n)&&eo(e),pt(t,n,"sent")),Qt(t,e)}async function ol(t,e){if(t.target!==l(e.revises))
return!1;let i=we({sender:e.sender,client_time:t.clientTime},t);return t.kind!=="append"||await je(e)===await je(i)}function Qt(t,e){
for(let i of t.outbox)i.timeline===e.id&&i.state==="sent"&&i.seqId<=e.complete&&z(t,i)}function Sa(t){for(let e of t.outbox)
e.state==="sent"&&(e.seqId=0,e.maybe=!0,Ke(t,e))}function Zs(t){t.link=void 0;for(let e of t.timelines.values())e.writing=
0;for(let e of t.outbox)e.state==="sending"&&(e.maybe=!0,Ke(t,e))}var Kt=t=>!t.reason&&(t.state==="queued"||t.state==="u\
nknown");function Ta(t){let{maxAttempts:e=0,maxAgeMillis:i=0}=t.config;for(let n of t.outbox.filter(Kt)){let s=n.sinceMillis+
i;e>0&&n.attempts>=e||i>0&&t.now>=s?fe(t,n,"GAVE_UP"):i>0&&t.wakeAt(s)}}function Yr(t){let e=t.link.outboxPausedUntil;if(e!==
void 0&&t.now<e)return t.wakeAt(e);let i=t.outbox.filter(s=>s.state==="sending"),n=new Set(i.map(s=>s.timeline));for(let s of t.
outbox){let o=t.timelines.get(s.timeline),r=o.doubt!==y.NoDoubt&&!o.refused&&!o.left;if(!Kt(s)||r||n.has(o.id))continue;
if(s.kind==="leave"&&!t.gateway.modern){fe(t,s,"UNSUPPORTED");continue}if(!t.link.knowsTags&&F(s)){fe(t,s,"UNSUPPORTED");
continue}if(Pn(s)){o.left||o.refused||!t.gateway.modern?fe(t,s,Pi):n.add(o.id);continue}let a=i.reduce((c,d)=>c+si(d.payload),
si(s.payload));if(i.length>=nl||i.length>0&&a>sl)return;i.push(s),n.add(o.id),s.attempts++,pt(t,s,"sending"),rl(t,o,s)}}
function rl(t,e,i){ht(i)&&e.writing++,M(t,"outbox",al(t,i),n=>{let s=t.timelines.get(e.id)!==e;ht(i)&&!s&&(e.writing--,t.
pending.add(e),n.problem||Ma(t,e,n.append)),dl(t,i,n)})}function al(t,e){if(e.kind==="leave")return{set_participants:{timeline:e.
timeline,remove:[t.config.user]}};let i={timeline:e.timeline,message_id:e.id,sender:t.reader},n={type:e.type,payload:e.payload,
attributes:e.attributes};if(e.kind==="append")return{append:{...i,...n,client_time:e.clientTime||void 0,fan_out:{recipients:!0}}};
let s=e.kind==="edit"?{content:n}:{redact:!0},o=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};
return{revise:{...i,seq_id:String(e.target),...s,...o}}}function dl(t,e,{append:i,revise:n,set_participants:s,problem:o}){
if(e.state!=="sending")return;let r=l(i??n),a=ke(o)&&G(e).length>0;if(s)Si(t,e.timeline,!0),pt(t,e,"sent"),z(t,e);else if(Lr(
e,o))z(t,e);else if(r>0){let c=t.change(e.timeline);e.seqId=r,c.announced=Math.max(c.announced,r),pt(t,e,"sent"),Qt(t,c)}else
j(o)&&!a?(e.maybe||=o?.retry_after_millis===void 0||o.title==="OUTCOME_UNKNOWN",Lt(t,o),Ke(t,e)):(e.maybe&&=o?.title!=="\
MESSAGE_ID_CONFLICT"&&o?.title!==rn,o?.detail&&(e.detail=o.detail),fe(t,e,o?.title??""))}var Pi="PARTICIPANTS_CHANGED",cl=400,ht=t=>t.kind==="append"||t.kind==="edit",Pn=t=>!!t.restored&&ht(t)&&Kt(t),yn=t=>!!(t.
role||t.left||t.audience?.exists);function eo(t){t.audience?.outdated||(t.audience={...t.audience,outdated:!0})}function Ma(t,e,i){
let n=e.audience??{},s=i?.inboxes?u(i.recipients_version):0;if(s>0&&s!==n.version){t.change(e.id).audience={exists:!0,version:s,
outdated:!0};return}let o=s===0||!n.hash;o!==!!n.outdated&&(t.change(e.id).audience={...n,outdated:o})}function Xr(t,e){
return t.gateway.modern?yn(e)&&e.audience?.outdated&&!e.audience.tooMany&&e.writing===0?!0:t.outbox.some(i=>i.timeline===
e.id&&Pn(i)):!1}function Zr(t,e){let{turn:i}=e,n={timeline:e.id,page_size:cl};M(t,"audience",{list_participants:n},async({
list_participants:s,problem:o})=>{!s&&j(o)?(t.link.greeted=!1,H(t,o)):e.turn===i&&e.doubt!==y.Restored&&await ll(t,t.change(
e.id),s)})}async function ll(t,e,i){let n=await ul(i),s=t.outbox.filter(r=>r.timeline===e.id&&Pn(r)),o=e.audience?.hash?
e.audience.hash===n:!s.some(r=>r.maybe);for(let r of s)delete r.restored,o?Vt(t,r):fe(t,r,Pi);e.audience={...e.audience,
hash:n,tooMany:!n,outdated:e.writing>0},u(i?.conversation?.count)>0&&!i?.conversation?.fan_out&&(e.audience.version=0)}async function ul(t){
if(!t||t.next_page_token)return"";let e=(t.participants??[]).map(i=>`${i.user} ${u(i.first_seq_id)} ${A(i.joined_at)}
`);return ri(e.join("")||String(u(t.recipients_version)))}function Oa(t){for(let e of t.outbox){let i=t.timelines.get(e.
timeline);!ht(e)||e.reason||!yn(i)||((e.maybe||e.state==="sending")&&eo(i),e.restored=!0,Vt(t,e))}for(let e of t.timelines.
values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}var ml=1024;async function Pa(t,e){let i=e.head??e.caught_up??e.trimmed;if(e.messages)for(let n of e.messages.messages??
[]){let s=to(t,n.timeline);s&&await pn(t,s,{message:n})}else if(i){let n=to(t,i.timeline);n&&await(e.head?fl:e.caught_up?
pl:W)(t,n,l(i))}else if(e.ended){let n=to(t,e.ended.metadata?.timeline);n&&ua(t,n,e.ended)}else if(e.receipt)await Ms(t,
e);else if(e.receipts)for(let n of e.receipts.receipts??[])await Ms(t,{receipt:n});else e.dialogs_changed?Da(t,e.dialogs_changed):
(e.signal||e.presence)&&t.emit({kind:"news",frame:e})}function to(t,e){let i=t.change(e);return!i&&e!==nt&&t.stats.strangers++,
i}function fl(t,e,i){e.announced=Math.max(e.announced,i),e.id===t.inbox&&mn(t)}async function pl(t,e,i){e.resubscribed=!1,
e.fromNow&&(e.fromNow=!1,e.complete=e.delivered=e.consumed=i,i>0&&(e.digest=""),await Ce(t,e)),e.announced=Math.max(e.announced,
i),e.id===t.inbox&&(t.link.live=!0)}async function pn(t,e,i){let n=l(i.message);if(n<=e.complete)return;if(e.announced=Math.
max(e.announced,n),n===e.complete+1&&!q(e))return await Aa(t,e,i),Ce(t,e);e.lastPush=t.now;let s=e.parked.get(n);(s?s.derived:
t.parked<ml)&&(e.parked.set(n,i),s||t.parked++)}async function Ce(t,e){for(let i;!q(e)&&(i=e.parked.get(e.complete+1));)
e.parked.delete(e.complete+1),t.parked--,await Aa(t,e,i);Re(t,e,e.complete)}function Re(t,e,i=1/0){for(let n of e.parked.
keys())n<=i&&e.parked.delete(n)&&t.parked--}async function Aa(t,e,{message:i,derived:n}){if(!(e.digest&&await zi(e.digest,
i))){if(n)return;if(e.digest)return On(t,e,l(i))}if(e.complete=l(i),e.digest=i.digest??"",t.put(e,i),fs(t,i))return Xs(t,
e,i);if(oa(t,e,i),await fa(t,e,i),await Xs(t,e,i),t.refersToConversation(i))return hl(t,i);if(fi(i))return _a(t,e,i);if(hn(
t,i))return aa(t,i);i.revises?.redacted&&await dr(t,e,i),await qr(t,e,i),io(t,[i]);let s=t.timelines.get(i.source?.timeline??
"");s?.listed&&!s.subscribed&&_e(t),i.silent||(e.activityMillis=Math.max(e.activityMillis,A(i.server_time))),t.emit({kind:"\
arrived",timeline:e.id,new:i})}function On(t,e,i){t.stats.differences++,t.emit({kind:"damaged",timeline:e.id,to:i}),K(e)}
async function hl(t,{source:e={},...i}){let n=t.change(e.timeline),s=!!i.revises?.redacted,o=Math.max(1,l(e))-1;if(e.gone){
if(!n||l(e)<n.floor)return;ye(n,l(e)),n.left||K(n);return}if(!n&&s)return;n??=await t.create(e.timeline,o),n.left&&!s&&mt(
t,n),n.refused=!1,await Ci(t,n,o);let r={...i,timeline:n.id,seq_id:e.seq_id,digest:e.digest};if(await pn(t,n,{message:r,
derived:!0}),!s)return;let a=n.doubt===y.Restored;if(a&&!n.left)return ye(n,n.complete+1);n.complete>=l(r)&&!a||(await t.
shown(n,l(i.revises)))?.revision?.redacted||await _a(t,n,r)}var gl=(t,e)=>t&&e?_t(t)===_t(e):!t&&!e;async function _a(t,e,i){
let n=i.revises,s=await t.shown(e,l(n)),o=x(e.intervals,l(n));!o&&t.link.busy.has("pull")&&(e.revised??=new Set).add(l(n));
let r=n.redacted||!(n.superseded||n.gone||n.compacted);if(!s||!r||u(s.revision?.revision)>u(n.revision))return;let a=u(s.
revision?.revision)===u(n.revision);if(a&&gl(s.revision?.time,i.server_time))return;let c=we(s,i);if(c.revision={revision:n.
revision,time:i.server_time,seq_id:i.seq_id,redacted:!!n.redacted,original_content_hash:await je(s)},!o)return void(e.newest=
c);t.put(e,c),a||t.emit({kind:"revised",timeline:e.id,old:s,new:c})}async function W(t,e,i){if(i<=e.floor)return;await Oi(
t,e,i),t.emit({kind:"trimmed",timeline:e.id,from:e.floor,to:i});let n=g(1,i-1);t.drop(e,n),Tn(e,s=>C(s.gaps,n)),e.floor=
i,e.wanted=C(e.wanted,n),e.uncounted=e.overtaken=!0,e.complete<n.last&&(e.id===t.inbox&&!e.fromNow&&Jt(t,!0),e.complete=
n.last,e.announced=Math.max(e.announced,n.last),e.digest="",Qt(t,e),await Ce(t,e))}async function Ar(t,e,i,n){let s=[];for(let[
o,r]of i.entries()){let a=l(r);if(o>0&&(n=l(i[o-1])===a-1?i[o-1].digest:""),!(q(e)||!x(e.wanted,a)||x(e.intervals,a)||e.
revised?.has(a))){if(!await zs(t,e,r,n)){On(t,e,a);break}t.put(e,r),a===e.complete&&(e.digest=r.digest??""),s=D(s,g(a,a))}}
for(let o of s)t.emit({kind:"loaded",timeline:e.id,from:o.first,to:o.last})}async function zs(t,e,i,n){let s=await t.get(
e,l(i)-1),o=await t.get(e,l(i)+1);return s&&(n=s.digest),(!n||await zi(n,i))&&(!o||zi(i.digest??"",o))}function Ve(t,{cluster_id:e="",
epoch:i=0}={}){let n=`${e}/${i}`;if(n!==t.account.history){if(t.account.history){t.emit({kind:"history_changed"});for(let s of t.
timelines.keys()){let o=t.change(s);o.doubt=y.Restored,o.dialog&&={...o.dialog,hiddenBefore:0},Re(t,o)}Oa(t),Sa(t),t.account.
restored=!!t.account.quit?.length||void 0,(t.account.restored||t.listing.dialogs)&&B(t)}t.account.history=n,t.storeAccount()}}var Wt=6e4,ke=t=>t?.title==="UPGRADE_INCOMPLETE"||t?.status===501;function cn(t){B(t),t.link.pageToken="",t.listing={dialogs:!1,
retryAt:t.now+Wt}}function Ca(t){let{retryAt:e}=t.listing;if(!t.link.listed||t.link.pageToken)return bl(t);if(e){if(t.now<
e)return t.wakeAt(e);t.listing.retryAt=t.now+Wt,M(t,"count",{sync_dialogs:{user:t.config.user,max_bytes:1}},i=>{i.sync_dialogs&&
(B(t),t.listing={dialogs:!0})})}}function mn(t){t.link.listed&&=t.listing.dialogs}function bl(t){let e=t.link;e.pageToken||
An(t);let i=at(t)&&Ft,n={reader:t.config.user,page_size:_i,page_token:e.pageToken,...i};e.pageToken="",M(t,"count",{list_cursors:n},
async({list_cursors:s,problem:o})=>{if(!s)return e.listed=!1,so(t,n,o);Ve(t,s.history),no(t,s);for(let r of s.cursors??[])
await _n(t,r);e.pageToken=s.next_page_token??"",e.pageToken||await vl(t)})}async function vl(t){for(let i of t.link.unlisted.
keys()){let n=t.change(i);n&&Ri(t,n,!0)}let e=t.timelines.get(t.settings);e?.priority&&io(t,await t.read(e,g(1))),await Dn(
t)}function io(t,e){if(!t.listing.dialogs)for(let[i,n]of new Map(e.map(s=>[gi(t,s),s])))i&&bi(n).muted!==!!i.dialog?.muted&&
(t.change(i.id).dialog=Ge(i.dialog,bi(n)))}function ea(t,e){if(!e&&t.announced>=t.floor)return!1;let i=!t.newest&&t.unread===
0&&(t.floor>1||t.complete===0);return t.listed&&!t.hiddenAsked&&(t.hiddenAt??0)<t.floor&&i}function ta(t,e){let i={reader:ln(
t),timelines:e.map(n=>n.id)};M(t,"count",{list_cursors:i},({list_cursors:n,problem:s})=>{if(!n&&j(s))return H(t,s);for(let o of e)
o.hiddenAsked=!0;for(let o of n?.cursors??[])Ts(t,o)})}function no(t,e){t.gateway.modern||u(e.cursors?.[0]?.first_seq_id)===
0||(t.gateway.modern=!0,t.link.listed=!1)}var _i=400;async function Ra(t,e,i,n=0){let s=u(i.last_seq_id);if(!e.left&&(e.probed=!0,s<n&&K(e),t.account.missed&&ws(e)&&
!t.isFeed(e.id)&&ye(e,s),e.joinedMillis&&t.hasWholeInbox()&&await Ci(t,e,da(e,i)),!q(e))){if(t.isFeed(e.id)){await W(t,e,
u(i.first_seq_id)),(Mi(t,e,s)||t.listing.dialogs&&t.link.live)&&(e.announced=Math.max(e.announced,s));return}e.announced=
Math.max(e.announced,s),(e.activityMillis===0||Mi(t,e,s))&&(e.activityMillis=A(i.last_server_time)),await Mr(t,e,i),e.left||
await wl(t,e,i)}}async function wl(t,e,i){let n=u(i.last_seq_id),s=u(i.read_seq_id),o=Math.max(u(i.first_seq_id),u(i.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&s<e.read&&(e.read=e.readAcked=s),!e.overtaken&&e.role&&!e.cleared&&o>0&&(e.floor=Math.
min(e.floor,o));let r=s<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||n<e.complete||r&&!e.unackable,e.stale||=
e.unseen&&t.listing.dialogs&&at(t),await Os(t,e,s,o),e.stale)return;e.unread=u(i.unread),e.unreadMentions=u(i.unread_mentions)||
void 0,e.nextMention=u(i.next_mention_seq_id)||void 0;let a=await Ws(t,e,n);N(e)>e.floor&&Object.assign(e,a),a&&a.unread!==
e.unread&&!e.unackable&&K(e),e.counted=n,e.uncounted=!1}function Ea(t){for(let e of t)e.overtaken=!1;return new Map(t.map(
e=>[e.id,e.announced]))}function An(t){let e=t.link;e.listed=!0,e.pageToken="",e.unlisted=Ea([...t.timelines.values()])}
async function _n(t,e){let i=e.timeline??"",n=t.link.unlisted.get(i);t.link.unlisted.delete(i);let s=t.change(i);if(!(!s&&
n!==void 0)){if(s??=await t.create(i,u(e.last_seq_id)),s.left){if(s.overtaken)return;s.returned||=!s.leftAt,mt(t,s),s.overtaken=
!1}s.listed=!0,Ht(s),await Ra(t,s,e,n)}}function Ri(t,e,i){if((Hr(e)||t.account.missed&&(e.left||e.role||t.isConversation(
e.id)))&&ye(e,e.complete+1),e.left||t.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken){t.listing.dialogs&&
B(t);return}e.listed=!1;let n=t.account.missed||e.doubt===y.Restored;n||=i&&e.refused&&t.outbox.some(s=>s.timeline===e.id&&
s.state==="sent"),(e.role&&(i||n)||n&&t.isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.unseen=!0,e.refused=!1)}
async function Dn(t){t.link.listed&&(await Ur(t),Jt(t,!1))}function so(t,e,i){if(!e.with_previews||i?.title!=="INVALID_A\
RGUMENT")return H(t,i);t.gateway.previews=Math.floor(((e.timelines?.length??0)+2)/4)}function xn(t,e){let i=t.link,n=e.slice(
0,_i),s=i.greeted&&at(t),o=s&&n[0].unseen;s&&(n=n.filter(d=>d.unseen===o)),o&&(n=n.slice(0,t.gateway.previews));let r=Ea(
n),a=Ne(n),c={reader:t.config.user,timelines:[...r.keys()],...o&&Ft};M(t,"count",{list_cursors:c},async({list_cursors:d,
problem:m})=>{if(!d)return so(t,c,m);Ve(t,d.history),no(t,d),i.greeted=!0;for(let f of d.cursors??[])a(f.timeline)&&await Ra(
t,t.change(f.timeline),f,r.get(f.timeline));for(let{timeline:f}of d.failed??[])a(f)&&await yl(t,t.change(f),r.get(f))})}
async function yl(t,e,i){e.probed=!0,await Ci(t,e,0),i>0||e.unaccounted?K(e):e.stale=!1}var kl=200,xl=32768,Ia=64,Sl=24*36e5;function qa(t,e){let i=!!t.account.forgotten?.length;for(let s of t.timelines.values())
i||=s.listed&&!s.dialog?.exists,s.unseen||=s.stale&&e;(i||!e)&&B(t);let n=!!t.account.token&&Math.abs(t.now-(t.account.inboxMillis??
0))<Sl;t.listing={dialogs:e,resumes:n,inboxFrom:t.timelines.get(t.inbox).complete}}function B(t){oo(t),t.link&&(t.link.listed=
!1)}function _e(t){t.listing.changed=!0}function oo(t,e){t.account.token!==e&&(t.account.token=e,t.storeAccount())}function Yt(t,e,i){
let n=t.account.forgotten??[];i!==n.includes(e)&&(i?n.length<qs?t.account.forgotten=[...n,e]:B(t):t.account.forgotten=n.
filter(s=>s!==e),t.storeAccount())}function Hs(t){if(t.listing.resumes&&t.account.token)return ja(t,xl);t.link.greeted=t.
listing.resumes=!1,t.listing.inboxAsked=!0,xn(t,[t.timelines.get(t.inbox)])}var La=(t,e)=>e>Math.min(Ia,t.config.maxBehind||
Ia);function ia(t){let{dialogs:e,inboxFrom:i=0}=t.listing,n=t.timelines.get(t.inbox);return e&&!t.link.live&&!n.probed&&
kn(t,n)&&La(t,n.complete-i)}function na(t){let{dialogs:e,changed:i,inboxAsked:n,syncAt:s=0}=t.listing,o=t.link.listed&&!t.
link.pageToken;if(!e)return Ca(t);o&&!i||!t.hasWholeInbox()||(!t.account.token&&!n?Hs(t):o&&t.now<s?t.wakeAt(s):ja(t,Ft.
max_bytes))}function ja(t,e){let i=t.link,n=!i.listed||!i.pageToken;n&&(An(t),t.listing.changed=!1,t.listing.syncAt=t.now+
kl);let s={user:t.config.user,sync_token:i.pageToken||t.account.token,with_previews:!0,max_bytes:e};M(t,"count",{sync_dialogs:s},
({sync_dialogs:o,problem:r})=>{if(t.listing.dialogs)return o?Tl(t,o,n):ke(r)||!j(r)?cn(t):(i.listed&&=!n,H(t,r))})}async function Tl(t,e,i){
let n=t.link;if(t.gateway.modern=!0,t.listing.resumes=!1,Ve(t,e.history),e.from_start&&t.account.token&&(oo(t),nn(t)),!!n.
listed){if(e.from_start&&!i)return B(t);if(!t.listing.inboxAsked&&Ml(t,e)){n.greeted=n.listed=!1;return}n.greeted=!0,await Ol(
t,e)}}function Ml(t,e){let i=0;for(let s of e.dialogs??[]){let o=t.timelines.get(s.timeline??"");if(!o||o.left||o.role!==
Gs(s.role))return!0;i+=Math.max(0,u(s.last_seq_id)-o.complete)}let n=s=>t.timelines.has(s)&&!t.timelines.get(s).left;return e.
from_start||e.has_more||e.removed?.some(n)||!t.link.live&&La(t,i)}async function Ol(t,e){e.from_start&&(t.account.forgotten=
void 0,t.storeAccount());for(let i of e.removed??[]){Yt(t,i,!1);let n=t.change(i);n&&(n.dialog=void 0,Ri(t,n,!0))}for(let i of e.
dialogs??[])await Pl(t,i);e.has_more?t.link.pageToken=e.sync_token??"":t.link.listed&&await Al(t,e.sync_token)}async function Pl(t,e){
await _n(t,{...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let i=t.change(e.timeline);Yt(t,e.timeline??
"",!i),i&&(i.dialog=ae({exists:!0,muted:e.muted,mutedUntilMillis:A(e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,
attributes:e.attributes,hiddenBefore:u(e.hidden_before_seq_id),timed:!!e.muted_until||void 0}),!i.hiding&&i.doubt!==y.Restored&&
(i.hiddenAt=i.dialog.hiddenBefore||void 0),u(e.last_seq_id)>=i.complete&&(i.activityMillis=A(e.active_at)),q(i)&&(i.stale=
i.unseen=!0))}async function Al(t,e){let i=t.link,{synced:n,inboxAsked:s}=t.listing;for(let o of[...i.unlisted.keys()].sort(
ie)){let r=t.timelines.get(o);if(r&&(t.isSynced(r)&&r.left&&!r.overtaken?mt(t,t.change(o)):t.isSynced(r)||o===t.settings&&
r.priority>I.Background&&!r.stale&&!s?r.probed=!0:(!t.account.token||!n)&&(t.change(o).dialog=void 0,Ri(t,r,!n)),!i.listed))
return}s&&(t.account.inboxMillis=t.now,t.storeAccount()),i.pageToken="",t.listing.synced=!0,t.listing.inboxAsked=!1,await Dn(
t),oo(t,e)}function Da(t,{access:e}){_e(t),t.listing.retryAt&&=t.now,e&&(t.link.grants++,nn(t))}var Cn="tidemark.salt",Ua=16,_l=/^[A-Za-z0-9_-]{22}$/,Dl=4096,Na=t=>Oe(t).replace(/\+/g,"-").replace(/\//g,"_").replace(
/=/g,"");async function Fa(t,e){if(e.kind==="recall"||e.attributes?.[Cn]!==void 0)return e;t.account.saltKey||(t.account.
saltKey=Na(Ki(Ua)),t.storeAccount());let i=await At(X(`${t.account.saltKey}
${e.timeline}
${e.id}`)),n={...e.attributes,[Cn]:Na(i.subarray(0,Ua))};return X(Object.entries(n).flat().join("")).length>Dl?e:{...e,attributes:n}}
function pe(t){if(!_l.test(t.attributes?.[Cn]??""))return t;let e={...t.attributes};return delete e[Cn],{...t,attributes:e}}
function Ba(t){return t.kind==="arrived"?{...t,new:pe(t.new)}:t.kind==="revised"?{...t,old:pe(t.old),new:pe(t.new)}:"ope\
ration"in t?{...t,operation:pe(t.operation)}:t}var ro=(t,e)=>Object.prototype.toString.call(e)===`[object ${t}]`,Ei=t=>typeof t=="string",ao=t=>typeof t=="function",he=[
"a string",Ei],gt=["true or false",t=>typeof t=="boolean"],xe=["a number, and not negative",t=>typeof t=="number"&&t>=0],
Rn=["a function",ao],$a={type:he,payload:["a string or a Uint8Array",t=>Ei(t)||ro("Uint8Array",t)],attributes:["a plain \
object of strings",t=>ro("Object",t)&&Object.values(t).every(Ei)],silent:gt,tags:["an array of strings",t=>Array.isArray(
t)&&t.every(Ei)]},Ha={...$a,kind:he,timeline:he,id:he,target:xe,clientTime:he,expectedRevision:xe},Cl={muted:gt,mutedUntilMillis:xe,
pinned:gt,markedUnread:gt,attributes:$a.attributes},Rl={tag:he,withoutReplies:gt,last:xe,count:xe},El={first:xe,last:xe},
Wa={user:he,device:he,conversations:he,maxAttempts:xe,maxAgeMillis:xe,maxBehind:xe,migrations:["an array of functions",t=>Array.
isArray(t)&&t.every(ao)],overwritingEdits:gt,withoutPushes:gt,dial:Rn,token:Rn,appVersion:he,onEvent:Rn};function bt(t,e,i,n=[]){
O(ro("Object",e),t,"must be an object");let s=e,o=Object.keys(i);for(let r of Object.keys(s))O(o.includes(r),r,`is no fi\
eld of ${t}, which has ${o.join(", ")}`);for(let[r,[a,c]]of Object.entries(i)){let d=s[r]===void 0||s[r]===null;O(d?!n.includes(
r):c(s[r]),r,"must be "+a)}}var co=t=>bt("the content",t,Ha);function Ga(t){bt("the submission",t,Ha,["kind","timeline"])}
function Ii(t,e){bt("the update",t,Cl,e)}function Va(t){if(bt("the view",t,Rl,["count"]),V("last",t.last??0),V("count",t.
count),!t.tag)return;rt("tag",[t.tag]);let e=!Ut(t.tag)&&!t.withoutReplies;O(e,"tag","must not be that of a reaction, or\
 go with withoutReplies")}var lo=t=>bt("the interval",t,El,["first","last"]);function Ka(t){bt("the options",t,{...Wa,store:[
"a Store",i=>["scan","commit"].every(n=>ao(Object(i)[n]))]},["user","device","dial","store"])}function za(t){bt("the opt\
ions",t,{...Wa,name:he,store:Rn},["user","device","dial"])}function uo(t,e){O(Array.isArray(e)&&e.every(Ei),t,"must be a\
n array of strings")}var Qa=ue(""),Ya=Object.keys(Qa),Ja=[...Ya,...Jo],En=class t{failed;#e;constructor(e){this.#e=e}static async open(e,i){lr(
i);let n=await Ko(e,`${i.user}#${i.device}`,i.migrations??[]),s=new Zi(i,e,n),o=new Map((await Ae(e,"p","q")).map(r=>[r.
timeline,r]));for(let r of await Ae(e,"t","u")){if(Ya.some(a=>typeof r[a]!=typeof Qa[a]))throw Rt("a timeline lacks a fi\
eld");o.has(r.id)&&(r.newest=o.get(r.id)),s.timelines.set(r.id,mi(r,r))}s.outbox=await Ae(e,"o","p");for(let r of s.outbox){
if(!s.timelines.has(r.timeline))throw Rt("an operation lacks its timeline");r.state==="sending"&&Object.assign(r,{state:"\
unknown",maybe:!0})}return new t(s)}get inbox(){return this.#e.inbox}isFeed(e){return this.#e.isFeed(e)}isMessage(e){return _s(
this.#e,e)}stats(){return{...this.#e.stats}}timeline(e){return this.#e.timelines.get(e)?.saved}timelines(){return Array.
from(this.#e.timelines.values(),i=>i.saved).sort((i,n)=>+!i.pinned-+!n.pinned||n.activityMillis-i.activityMillis||ie(i.id,
n.id))}outbox(){return this.#e.outbox.map(e=>({...e}))}messages(e,i=g(1)){let n=this.#e.timelines.get(e);return this.#s(
async()=>n?this.#e.read(n,i):[])}async window(e,i,n){let s=this.#e.timelines.get(e)??mi(ue(e),ue(e)),[o,r]=await this.#s(
()=>Cs(this.#e,s,{last:i,count:n}));return r?[o,g(r.first,r.last)]:[o]}async view(e,i,n){let s=this.#e.timelines.get(i)??
mi(ue(i),ue(i)),[o,r]=await this.#s(()=>_r(this.#e,s,n));return[o,r&&await this.#n(e,r)]}setClockOffset(e,i){return this.#n(
e,n=>wa(n,i))}clockWasSetBack(e){this.#e.setBack=e}mayHaveExpired(e){return ft(this.#e,e)>=this.#e.expiryDue}tick(e){return this.#n(
e,()=>{})}connected(e){return this.welcomed(e,{})}welcomed(e,i){return this.#n(e,async n=>{Zs(n),n.link=new tn,n.gateway=
{modern:!1,previews:Sr,unfollowed:[]},await mo(n,n.inbox,!0),n.config.withoutPushes||(await mo(n,n.deviceInbox,!1),await mo(
n,nt,!0));for(let s of n.timelines.values())Object.assign(s,ui),s.revised=void 0,n.pending.add(s);n.link.knowsWithheld=!!i.
knows_withheld,pa(n,!!i.knows_tags),qa(n,!!i.knows_dialogs)})}disconnected(e){return this.#n(e,Zs)}receive(e,...i){return this.#n(
e,async n=>{if(n.link)for(let s of i){let o=u(s.id),r=n.link.waiting.get(o);n.link.waiting.delete(o),await(o===0?Pa(n,s):
r?.(s))}})}async follow(e,i,n){ys(i);let s=Object.values(I).includes(n)&&i!==this.inbox;return O(s,"priority","must be 0\
 to 2, and not be given for the inbox"),this.#n(e,async o=>{let r=o.change(i)??await o.create(i,0);n===I.OnScreen&&r.priority!==
n&&!o.isSynced(r)&&(r.stale=!0,r.unseen=!0),r.probed&&=r.priority>I.Background||o.isSynced(r),r.priority=n,r.refused=r.unfollowable=
!1})}async load(e,i,{first:n,last:s}){return V("first",n),V("last",s),this.#t(e,i,o=>fn(o,g(n,s)))}async markRead(e,i,n){
return V("seq",n),this.#t(e,i,s=>{Math.min(n,s.complete)<=s.read||(s.read=Math.min(n,s.complete),s.uncounted=!0,dn(s))})}async markTagRead(e,i,n,s){
return rt("tag",[n]),V("seq",s),this.#n(e,o=>Rr(o,i,n,s))}async markUnread(e,i,n){return V("seq",n),O(n>0,"seq","must be\
 the SeqId of the first message that is unread again"),this.#t(e,i,s=>kr(s,n))}async updateDialog(e,i,n){Ii(n);let s=mr(
this.#e,i,n);return this.#t(e,i,o=>{o.unsent=s})}clear(e,i){return this.#i(e,i,n=>Ss(this.#e,n,!1))}hide(e,i){return this.#i(
e,i,n=>Ss(this.#e,n,!0))}forget(e,i){return this.#i(e,i,n=>ma(this.#e,n))}markConsumed(e,i,n,s){return this.#t(e,i,o=>{o.
consumed===n&&(o.consumed=Math.min(s,o.complete))})}async submit(e,i,{salted:n=!1}={}){if(ur(i),Je(this.#e,i.timeline,i.
id))throw new S("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(i.id)} already`);return this.#n(e,async s=>{s.timelines.
has(i.timeline)||await s.create(i.timeline,0),fr(s,i);let o=i.kind==="edit"?await nr(s,i):i;Ti(s,n&&i.kind!=="leave"?await Fa(
s,o):o)})}retry(e,i,n){return this.#n(e,async s=>{let o=Je(s,i,n);!o?.reason||o.reason===De||(o.reason===rn&&(o.expectedRevision=
await vs(s,o)),delete o.detail,delete o.restored,Ke(s,Object.assign(o,{reason:"",attempts:0,sinceMillis:e})))})}discard(e,i,n){
return this.#n(e,s=>{let o=Je(s,i,n);o&&o.state!=="sending"&&z(s,o)})}#t(e,i,n){return this.#n(e,s=>{let o=s.change(i);return o&&
n(o)})}async#i(e,i,n){return O(!this.isFeed(i),"timeline","must not be one that the device always follows"),this.#t(e,i,
n)}async#s(e){if(this.failed)throw this.failed;try{return await e()}catch(i){throw this.failed=ee(i,"STORE")}}#n(e,i){let n=this.#e;
return this.#s(async()=>{n.now=e,n.out={frames:[],events:[],changed:[]},n.batch={deletes:[],puts:new Map},await i(n),await ya(
n),gr(n);for(let s of[...n.touched].sort((o,r)=>ie(o.id,r.id)))await Il(n,s);Ta(n),n.mutesDue<1/0&&n.wakeAt(Math.max(n.mutesDue,
e)),n.link&&await zr(n);for(let[s,o]of n.written)for(let[r,a]of o)n.batch.puts.set(it(s,r),JSON.stringify(a));return n.touched.
clear(),n.written.clear(),n.batch.puts.size+n.batch.deletes.length>0&&await n.store.commit(n.batch),n.out})}};async function mo(t,e,i){
t.timelines.has(e)||((await t.create(e,0)).fromNow=i),t.timelines.get(e).priority===I.Background&&(t.change(e).priority=
I.Followed)}async function Il(t,e){if(t.out.changed.push(e.id),!t.timelines.has(e.id))return;!e.left&&Mi(t,e,e.announced)&&
await Br(t,e),await ar(t,e),Tr(t,e),e.floor!==e.saved?.floor&&Ht(e),await ra(t,e),e.left&&la(t,e),e.stale&&=!t.isFeed(e.
id),!e.saved&&t.account.forgotten?.includes(e.id)&&(Yt(t,e.id,!1),B(t)),br(t,e);let i=e.saved?.unread??0;if(e.unread!==i&&
t.emit({kind:"unread",timeline:e.id,from:i,to:e.unread}),e.announced<=e.complete?e.holeSince=me:e.holeSince===me&&(e.holeSince=
e.lastPush=t.now),Ja.some(n=>e[n]!==e.saved?.[n])){let n=Ja.filter(s=>e[s]!==void 0);e.saved=Object.fromEntries(n.map(s=>[
s,e[s]])),t.batch.puts.set(Ji(e.id),JSON.stringify({...e.saved,newest:void 0}))}t.pending.add(e)}var ql=t=>t.unread>0||t.markedUnread&&!t.hidden;function vt(t){let e=t.filter(o=>o.listed&&ql(o)&&Xi(o.id)),i=e.filter(o=>!o.
muted),n=o=>o.reduce((r,a)=>r+a.unread,0),s={unread:n(e),badge:n(i),unreadDialogs:e.length,badgeDialogs:i.length};for(let{
unreadMentions:o,muted:r}of e)o&&(s.mentions=(s.mentions??0)+o,r&&(s.mutedMentions=(s.mutedMentions??0)+o));return s}var Ll=256,jl=256,Xt=class t{constructor(e,i){this.options=e;this.#e=i,this.#t=new on(e,{connected:n=>this.#h((s,o)=>(this.#a=
n,s.welcomed(o,n.welcome))),frame:n=>this.#O(n),disconnected:()=>{this.#c=void 0,this.#h((n,s)=>n.disconnected(s))},statusChanged:()=>this.#g()}),
this.#h((n,s)=>n.tick(s))}options;#e;#t;#i=new Set;#s=new Map;#n=new Set;#o=Promise.resolve();#r;#a;#c;#d;#u=0;#l=0;static async open(e){
await Ho();let i=await En.open(e.store,e).catch(n=>Promise.reject(ee(n,"STORE")));return new t(e,i)}get clockOffset(){return this.#t.
status.clockOffset}#f={submit:e=>this.#m((i,n)=>i.submit(n,e,{salted:!0})),retry:(e,i)=>this.#m((n,s)=>n.retry(s,e,i)),discard:(e,i)=>this.#m(
(n,s)=>n.discard(s,e,i)),follow:(e,i)=>this.#m((n,s)=>n.follow(s,e,i)),load:(e,i)=>this.#m((n,s)=>n.load(s,e,i)),markRead:(e,i)=>this.#m(
(n,s)=>n.markRead(s,e,i)),markUnread:(e,i)=>this.#m((n,s)=>n.markUnread(s,e,i)),markTagRead:(e,i,n)=>this.#m((s,o)=>s.markTagRead(
o,e,i,n)),clear:e=>this.#m((i,n)=>i.clear(n,e)),hide:e=>this.#m((i,n)=>i.hide(n,e)),updateDialog:(e,i)=>this.#m((n,s)=>n.
updateDialog(s,e,i)),forget:e=>this.#m((i,n)=>i.forget(n,e)),watch:async(e,i)=>this.#t.watch({presence:e,receipts:i}),call:e=>this.#t.
call(e).finally(()=>this.#S(e)),setOnline:async e=>this.#t.setOnline(e),stats:async()=>this.#e.stats(),messages:(e,i)=>this.#p(
()=>this.#e.messages(e,i)).then(n=>n.filter(s=>this.#e.isMessage(s)).map(pe)),logout:()=>this.close().then(()=>Yi(this.options.
store))};run(e,...i){return this.#f[e](...i)}observe(e,i){let n={query:e,observer:i,due:!1};return this.#i.add(n),this.#x(
n),()=>{this.#i.delete(n)}}consume(e,i){this.#s.set(e,i),this.#w(async()=>this.#e.timelines().forEach(n=>this.#M(n.id))).
catch(qi)}close(){return this.#w(async()=>this.#v(tt())).catch(qi)}#g(){if(this.#k(n=>n.of==="status"),!this.#a)return;let{
clockOffset:e,clockError:i}=this.#t.status;i>0&&this.#h((n,s)=>n.setClockOffset(s,e))}#p(e){return this.#w(async()=>(this.#e.
mayHaveExpired(this.#b())&&this.#y(await this.#e.tick(this.#b())),e()))}#v(e){this.#r??=e,clearTimeout(this.#d),this.#t.
fail(e)}#b(){return this.#l=Math.max(this.#l,this.#u-Date.now()),this.#e.clockWasSetBack(this.#l),this.#u=Date.now()+this.#l}#w(e){
let i=this.#o.then(()=>this.#r?Promise.reject(this.#r):e());return this.#o=i.catch(()=>this.#e.failed&&this.#v(this.#e.failed)),
i}#m(e){return this.#w(async()=>this.#y(await e(this.#e,this.#b())))}#h(e){this.#m(e).catch(qi)}#S({update_dialogs:e,sync_dialogs:i,
ack:n}){!e&&!i&&n?.reader!==this.options.user||this.#h((s,o)=>s.receive(o,{dialogs_changed:{}}))}#O(e){if(this.#c&&this.#c.
length<Ll)return void this.#c.push(e);let i=this.#c=[e];this.#h((n,s)=>(this.#c===i&&(this.#c=void 0),n.receive(s,...i)))}#y({
frames:e,events:i,changed:n,wake:s}){if(clearTimeout(this.#d),s!==void 0){let a=Math.min(Math.max(0,s-this.#b()),2147483647);
this.#d=setTimeout(()=>this.#h((c,d)=>c.tick(d)),a)}for(let a of e)this.#a.send(a);let o=new Set(i.flatMap(a=>"operation"in
a?[a.timeline]:[]));this.#k(a=>a.of==="window"?n.includes(a.timeline)||o.has(a.timeline):a.of==="outbox"?o.size>0:a.of===
"timelines"&&n.length>0);let{onEvent:r}=this.options;if(r)for(let a of i)queueMicrotask(()=>r(Ba(a)));for(let a of n)this.#M(
a)}#k(e){for(let i of this.#i)e(i.query)&&this.#x(i)}#x(e){if(e.due)return;e.due=!0;let i=n=>queueMicrotask(()=>this.#i.
has(e)&&e.observer(n()));if(e.query.of==="status")return i(()=>(e.due=!1,this.#t.status));this.#p(async()=>{e.due=!1;let n=this.#i.
has(e)&&await this.#T(e.query);i(()=>n)}).catch(qi)}async#T(e){let i=this.#e;if(e.of==="outbox")return i.outbox().map(pe);
if("totals"in e)return vt(i.timelines());if(e.of!=="window")return i.timelines().filter(c=>!c.hidden&&!i.isFeed(c.id)).map(
Xa);let[n,s]=await i.view(this.#b(),e.timeline,e);s&&this.#y(s);let{timeline:o,messages:r,pending:a}=n;return{...n,timeline:Xa(
o),messages:r.map(pe),pending:a.map(pe)}}#M(e){for(let[i,n]of this.#s){let s=this.#e.timeline(e);!s||!e.startsWith(i)||s.
consumed>=s.complete||this.#n.has(e)||(this.#n.add(e),this.#P(e,n).catch(qi))}}async#P(e,i){let[n,s,o]=await this.#p(async()=>{
let r=this.#e.timeline(e)??ue(e),a=Math.min(Math.max(r.consumed,N(r)-1)+jl,r.complete);return[r.consumed,a,await this.#e.
messages(e,g(r.consumed+1,a))]});for(let r of o)for(;!this.#r&&!await Ul(i,r);)await new Promise(a=>setTimeout(a,qt));await this.#m(
(r,a)=>(this.#n.delete(e),r.markConsumed(a,e,n,s)))}};function Xa(t){let e=t.newest&&pe(t.newest);return e===t.newest?t:
{...t,newest:e}}function qi(){}async function Ul(t,e){try{return await t(pe(e)),!0}catch{return!1}}var In=class t{inbox;settings;#e;constructor(e,i){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=i}static async open(e){
return Ka(e),new t(e.user,await Xt.open(e))}async send(e,i){return co(i),this.submit({...i,kind:"append",timeline:e})}async edit(e,i,n){
return co(n),this.submit({...n,kind:"edit",timeline:e,target:i})}recall(e,i){return this.submit({kind:"recall",timeline:e,
target:i})}react(e,i,n){return this.#t("react",e,i,n)}unreact(e,i,n){return this.#t("unreact",e,i,n)}async#t(e,i,n,s){return V(
"seq",n),ot("key",s,64),this.send(i,{type:"reaction",tags:[`${e}/${n}/${s}`]})}leave(e){return this.submit({kind:"leave",
timeline:e})}set(e,i){return this.send(this.settings,{type:e,payload:i})}async submit(e){Ga(e);let i=e.id||Pt(),n=e.kind===
"append"?new Date(Date.now()+this.#e.clockOffset).toISOString():"",s=Oe(e.payload??""),o=Nl(e);return await this.#e.run(
"submit",{...e,id:i,payload:s,attributes:o,clientTime:e.clientTime||n}),i}retry(e,i){return this.#e.run("retry",e,i)}discard(e,i){
return this.#e.run("discard",e,i)}follow(e,i){return this.#e.run("follow",e,i)}async load(e,i){return lo(i),this.#e.run(
"load",e,i)}markRead(e,i){return this.#e.run("markRead",e,i)}markTagRead(e,i,n){return this.#e.run("markTagRead",e,i,n)}markUnread(e,i){
return this.#e.run("markUnread",e,i)}async updateDialog(e,i){return Ii(i),this.#e.run("updateDialog",e,{...i,attributes:{
...i.attributes}})}mute(e,i){return this.#i(e,{muted:i})}muteUntil(e,i){return this.#i(e,{muted:i!==0,mutedUntilMillis:i})}pin(e,i){
return this.#i(e,{pinned:i})}setMarkedUnread(e,i){return this.#i(e,{markedUnread:i})}setDialogAttributes(e,i){return this.#i(
e,{attributes:i})}async#i(e,i){return Ii(i,Object.keys(i)),this.updateDialog(e,i)}clear(e){return this.#e.run("clear",e)}hide(e){
return this.#e.run("hide",e)}forget(e){return this.#e.run("forget",e)}async watch(e,i){return uo("presence",e),uo("recei\
pts",i),this.#e.run("watch",e,i)}call(e){return this.#e.run("call",e)}setOnline(e){return this.#e.run("setOnline",e)}stats(){
return this.#e.run("stats")}async messages(e,i){return i!==void 0&&lo(i),this.#e.run("messages",e,i)}status(e){return this.#e.
observe({of:"status"},e)}outbox(e){return this.#e.observe({of:"outbox"},e)}timelines(e){return this.#e.observe({of:"time\
lines"},e)}totals(e){let i=n=>e(Array.isArray(n)?vt(n):n);return this.#e.observe({of:"timelines",totals:!0},i)}window(e,i,n,s){
return V("last",i),V("count",n),this.view(e,{last:i,count:n},s)}view(e,i,n){Va(i);let s={...i,of:"window",timeline:e,last:i.
last??0},o=r=>({...r,messages:r.messages.filter(a=>ct(s,a)),pending:r.pending.filter(a=>Ds(s,a))});return this.#e.observe(
s,r=>n(r.summaries?r:o(r)))}consume(e,i){this.#e.consume(e,i)}close(){return this.#e.close()}logout(){return this.#e.run(
"logout")}};function Nl({kind:t,attributes:e,silent:i,tags:n}){let s=[...new Set(n)];rt("tags",s);let o={...e};return(i||
Ut(s[0]))&&(o[Et]??=""),n&&(o[$e]=s.join(`
`)),n?.length===0&&t!=="edit"&&delete o[$e],o}function qn(t){return new Promise(e=>t.aborted?e(0):t.addEventListener("abort",e))}var Ln=class{constructor(e,i,n,s){this.
name=e;this.fenced=i;this.ended=n;this.hold=s;this.#n=e+`
fenced`,this.#o=e+`
term `;let o={signal:n};n.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#r(
!0),o),globalThis.document?.addEventListener("resume",()=>this.#r(!1),o),globalThis.addEventListener?.("pagehide",r=>r.persisted&&
this.#r(!0),o),globalThis.addEventListener?.("pageshow",()=>this.#r(!1),o)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#i=!1;#s=Promise.
resolve();#n;#o;run(){let e=()=>this.#a().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#n,{mode:"\
shared"},e):e()}async takeOver(e){let{held:i=[]}=await navigator.locks.query(),n=i.find(o=>o.name===this.name)?.clientId;
!(this.fenced&&i.some(o=>o.name===this.#n&&o.clientId===n))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#r(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,i=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await qn(e.signal):await navigator.locks.request(this.name,i,()=>this.#c(e))}catch(n){
if(n.name!=="AbortError")throw n}finally{e.abort()}}}async#c(e){if(e.signal.aborted)return;let i=Pt(),n=navigator.locks.
request(this.#o+i,async()=>{let{held:s=[]}=await navigator.locks.query(),r=s.filter(a=>a.name.startsWith(this.#o)).map(a=>a.
name.slice(this.#o.length)).filter(a=>a!==i);e.signal.aborted||await this.hold({id:i,rivals:r,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,n]),await Promise.race([qn(e.signal),n]),this.fenced&&this.#t||await n}};var Fl=5e3,jn=class{constructor(e,i){this.host=e;this.term=i}host;term;#e=new Map;#t=[];#i;#s=Promise.resolve();async run(){
let{id:e,over:i}=this.term,n;this.#o();try{n=await this.host.openStore();let r=c=>this.#n({is:"event",from:e,event:c}),a=this.#i=
await Xt.open({...this.host.options,store:n,onEvent:r});a.observe({of:"status"},({phase:c,error:d})=>{c==="failed"&&d.reason!==
"CLOSED"&&this.#r(d)}),this.host.consumers.forEach((c,d)=>a.consume(d,c)),this.#o()}catch(r){this.#r(Zt(r))}await qn(i),
this.host.say({is:"resigned",from:e}),await Promise.all([this.#i?.close(),this.#i?.run("setOnline",!1)]),n?.close?.();let s=new AbortController,
o=setTimeout(()=>s.abort(),Fl);await Promise.allSettled(this.#t.map(r=>this.#u(r,s.signal,()=>{}))),clearTimeout(o)}consume(e,i){
this.#i?.consume(e,i)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==this.term.id))switch(e.is){case"who":return this.#o(
e.from);case"resigned":return this.#o();case"request":return this.#a(e.from,e.id,e.request);case"unsubscribe":return this.#e.
get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.observations.delete(e.id)}}#n(e){this.term.over.aborted||
this.host.say(e)}#o(e){this.#n({is:this.#i?"holder":"opening",from:this.term.id,to:e})}#r(e){this.term.over.aborted||(this.#t=
[...this.#e.keys()].filter(i=>i!==this.host.id),this.#n({is:"failed",from:this.term.id,error:e}))}#a(e,i,n){let s=this.#i,
o=this.#d(e),r=this.term.id,a=f=>this.#n({is:"result",from:r,to:e,id:i,result:f});if("query"in n){let f=P=>this.#c(P,a),
b=n.query.of==="status"?f:a;return void o.observations.set(i,s.observe(n.query,b))}let{command:c,args:d}=n;c==="watch"&&
(o.watch=d),c==="setOnline"&&this.#n({is:"online",from:r,online:!!d[0]}),(c==="watch"?this.#l():s.run(c,...d)).then(a,f=>this.#n(
{is:"result",from:r,to:e,id:i,error:Zt(f)})).then(()=>c==="logout"&&this.#r(Zt(tt())))}#c(e,i){let n=async()=>{e.phase===
"stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};this.#s=this.#s.then(n).then(()=>i(e))}#d(e){let i=this.#e.
get(e);if(i)return i;let n={observations:new Map,watch:[[],[]]};this.#e.set(e,n);let s=()=>(this.#e.delete(e),n.observations.
forEach(o=>o()),this.#l());return this.#u(e,this.term.over,s).catch(()=>{}),n}#u(e,i,n){return navigator.locks.request(`${this.
host.name}/${e}`,{signal:i},n)}#l(){let e=i=>[...new Set([...this.#e.values()].flatMap(n=>n.watch[i]))];return this.#i.run(
"watch",e(0),e(1))}};function Zt(t){let{reason:e,message:i}=ee(t,"STORE");return{reason:e,message:i}}var ho="records",Za=0,ed=t=>[t];async function bo(t,e){let i=new go(t,e);return await i.open(),{async scan(n,s){if(s<n)return[];let o=IDBKeyRange.bound(
n,s),[r,a]=await i.transact("readonly",d=>[d.getAllKeys(o),d.getAll(o)]),c=a.result;return r.result.map((d,m)=>[d,c[m]])},
commit:n=>i.transact("readwrite",s=>{for(let[o,r]of n.deletes)o<=r&&s.delete(IDBKeyRange.bound(o,r));for(let[o,r]of n.puts)
s.put(r,o)}),close:()=>i.end()}}var fo=()=>new S("STORE","the browser has cleared the local store"),Bl=["InvalidStateErr\
or","AbortError","UnknownError"],go=class{constructor(e,i){this.name=e;this.term=i}name;term;#e;#t;#i;#s;async open(){try{
if(this.#t=await this.#o(),!this.term)return;let{rivals:e}=this.term;await this.#r("readwrite",i=>{i.delete(IDBKeyRange.
lowerBound([]));for(let n of e)i.put("",ed(n))})}catch(e){throw this.end(ee(e,"STORE"))}}end(e=new S("STORE","the local \
store is closed")){return this.#e?.close(),this.#s??=e}transact(e,i){return this.#r(e,i).catch(async n=>{if(this.#s||!Bl.
includes(n?.name))throw n;return await(this.#i??=this.#n().finally(()=>this.#i=void 0)),this.#r(e,i)}).catch(n=>Promise.
reject(this.#s??ee(n,"STORE")))}async#n(){this.#e.close(),await this.#o()!==this.#t&&this.end(fo())}async#o(){let e=te(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),i=await new Promise((n,s)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(ho).put(Math.random(),Za);this.end(fo()),e.transaction.abort()},e.onsuccess=()=>n(
e.result),e.onerror=()=>s(e.error?.name==="VersionError"?this.end(Qi()):e.error)});i.onversionchange=({newVersion:n})=>this.
end(n===null?fo():Qi());try{return(await po(i,"readonly",n=>n.get(Za))).result}finally{this.#e=i,this.#s&&i.close()}}async#r(e,i){
let{term:n}=this;if(this.#s||n?.over.aborted)throw this.end();if(!n)return po(this.#e,e,i);let s=ed(n.id),o;try{let r=await po(
this.#e,e,a=>(e==="readonly"?o=a.count(s):(a.add("",s),a.delete(s)),i(a)));if(!o?.result)return r}catch(r){if(r.name!=="\
ConstraintError")throw r}throw n.end(),this.end()}};function po(t,e,i){return new Promise((n,s)=>{let o=t.transaction(ho,
e,{durability:"strict"});o.onabort=()=>s(o.error??"the transaction was aborted");try{let r=i(o.objectStore(ho));o.oncomplete=
()=>n(r),o.commit?.()}catch(r){s(r),o.abort()}})}async function yo(t){te(globalThis.navigator?.locks,"navigator.locks","use Device.open"),te(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),za(t);let e=new wo(t);return await e.run("stats"),new In(t.user,e)}var td=1e3,$l=2,
vo=6,wo=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#i=new BroadcastChannel(
this.#t);let{signal:i}=this.#s;this.#a=new Ln(this.#t,!e.store,i,n=>this.#M(n)),this.#n=navigator.locks.request(`${this.#t}\
/${this.#e}`,()=>{this.#i.onmessage=({data:s})=>this.#S(s),this.#h({is:"who",from:this.#e});let n=setInterval(()=>this.#P(),
td);return this.#a.run().finally(()=>clearInterval(n))}).catch(n=>this.#x(ee(n,"STORE"))),this.observe({of:"status"},n=>this.#p=
n)}options;#e=Pt();#t;#i;#s=new AbortController;#n;#o=new Map;#r=new Map;#a;#c=0;#d;#u;#l=0;#f=!1;#g=Date.now();#p={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#v;#b=!1;get clockOffset(){return this.#p.clockOffset}run(e,...i){
return e==="logout"&&this.#s.signal.aborted?this.#w():(e==="watch"&&(this.#v=i),e==="setOnline"&&(this.#b=!i[0]),new Promise(
(n,s)=>{this.#s.signal.throwIfAborted(),this.#m({request:{command:e,args:structuredClone(i)},resolve:n,reject:s})}))}observe(e,i){
let n=this.#m({request:{query:e},resolve:i});return this.#s.signal.aborted?this.#T(n):this.#f&&e.of==="status"&&queueMicrotask(
()=>this.#k(n,this.#p)),()=>{this.#o.delete(n),this.#d&&this.#h({is:"unsubscribe",from:this.#e,to:this.#d,id:n})}}consume(e,i){
this.#r.set(e,i),this.#u?.consume(e,i)}async close(){this.#d&&await this.run("markRead","",0).catch(()=>{}),this.#x(tt()),
await this.#n}async#w(){await this.#n,await navigator.locks.request(this.#t,{ifAvailable:!0},async e=>{if(!e)throw tt();
let i=await(this.options.store??bo)(this.#t);await Yi(i).finally(()=>i.close?.())})}#m(e){let i=++this.#c;return this.#o.
set(i,e),this.#d&&this.#h({is:"request",from:this.#e,to:this.#d,id:i,request:e.request}),i}#h(e){this.#s.signal.aborted||
((!e.to||e.to!==this.#e&&e.to!==this.#u?.term.id)&&this.#i.postMessage(e),queueMicrotask(()=>this.#S(e)))}#S(e){if(!this.#s.
signal.aborted&&(this.#u?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is==="result")&&
this.#A(e.from),e.is){case"holder":return this.#O(e.from);case"result":return e.from===this.#d?this.#k(e.id,e.result,e.error):
void 0;case"online":return void(this.#b=!e.online);case"event":return this.options.onEvent?.(e.event);case"failed":return this.#x(
new S(e.error.reason,e.error.message))}}#O(e){if(e===this.#d)return;let i=!!this.#d;this.#d=e,this.#f=!1,this.#y(e,i),this.#b&&
this.#m({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#v&&this.#m({request:{command:"watch",args:this.#v},
resolve(){}})}#y(e,i=!0){let n=this.#e;for(let[s,o]of this.#o)o.repeated=i,i&&"query"in o.request&&this.#h({is:"unsubscr\
ibe",from:n,to:e,id:s}),this.#h({is:"request",from:n,to:e,id:s,request:o.request})}#k(e,i,n){let s=this.#o.get(e);s&&"co\
mmand"in s.request&&this.#o.delete(e),!n||s?.repeated&&n.reason==="MESSAGE_ID_CONFLICT"?s?.resolve(i):s?.reject?.(new S(
n.reason,n.message))}#x(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#i.close();for(let i of this.#o.keys())this.#T(
i)}}#T(e){let{request:i,reject:n}=this.#o.get(e),s=this.#s.signal.reason,o={...this.#p,phase:"failed",error:Zt(s)};"quer\
y"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#k(e,o)),n?.(s)}async#M(e){let{options:i}=this,n=this.#t,s=()=>i.
store?.(n)??bo(n,e),o={id:this.#e,name:n,options:i,consumers:this.#r,openStore:s,say:this.#h.bind(this)};this.#u=new jn(
o,e),await this.#u.run()}#P(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#g>vo*td;if(this.#g=Date.now(),e&&this.#d&&
this.#d!==this.#u?.term.id&&this.#y(this.#d),++this.#l%$l===0&&this.#h({is:"who",from:this.#e}),!(this.#l<vo)){if(!this.#f){
this.#f=!0;let i=Zt(Y("the tab that holds the store does not answer"));this.#_({...this.#p,phase:"connecting",error:i})}
this.#a.takeOver(()=>this.#l>=vo).catch(()=>{})}}#A(e){this.#l=0,!(e!==this.#d||!this.#f)&&(this.#f=!1,this.#y(e))}#_(e){
for(let[i,{request:n}]of this.#o)"query"in n&&n.query.of==="status"&&queueMicrotask(()=>this.#k(i,e))}};function ko(t,e=te(globalThis.WebSocket,"WebSocket","pass one")){return er(t,(i,n)=>{let s=new e(i.replace(/^http/,"ws")+
"/v1/connect","tidemark.v1.json"),o=[];return s.addEventListener("open",()=>{o?.forEach(r=>s.send(r)),o=void 0}),s.addEventListener(
"message",({data:r})=>{try{n.frame(JSON.parse(String(r)))}catch(a){n.closed(a)}}),s.addEventListener("error",()=>n.closed(
Y("the WebSocket has failed"))),s.addEventListener("close",()=>n.closed(Y("the WebSocket was closed"))),{send:r=>o?o.push(
JSON.stringify(r)):s.send(JSON.stringify(r)),close:()=>s.close()}})}async function Li(t,e,i){let n=i?{Authorization:"Bearer "+i}:void 0,s=await fetch("api/"+t,e&&{method:"POST",headers:n,body:JSON.
stringify(e)});if(s.status===401)throw new Le("This device was signed out. Wipe it, and sign in again.");if(!s.ok)throw new Error(
await s.text());return s.json()}var id=async()=>(await Li("gateways")).map(t=>t.startsWith("/")?location.origin+t:t),nd=()=>Li(
"search-server"),Nn=(t,e)=>Li("sign-in",{user:t,device:e}),Un=class{constructor(e){this.session=e}session;token=()=>Li("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,i){return this.#e("membe\
rs",{conversation:e,members:i})}remove(e,i){return this.#e("remove",{conversation:e,user:i})}rename(e,i){return this.#e(
"rename",{conversation:e,title:i})}setLifetime(e,i){return this.#e("lifetime",{conversation:e,seconds:i})}setPermissions(e,i){
return this.#e("permissions",{conversation:e,...i})}pushKey(){return this.#e("push-key",{})}subscribe(e){return this.#e(
"subscription",{subscription:e})}async#e(e,i){return Li(e,i,await this.token())}};var od=11;function Hl(t,e){var i=e.attributes,n,s,o,r,a;if(!(e.nodeType===od||t.nodeType===od)){for(var c=i.length-1;c>=
0;c--)n=i[c],s=n.name,o=n.namespaceURI,r=n.value,o?(s=n.localName||s,a=t.getAttributeNS(o,s),a!==r&&(n.prefix==="xmlns"&&
(s=n.name),t.setAttributeNS(o,s,r))):(a=t.getAttribute(s),a!==r&&t.setAttribute(s,r));for(var d=t.attributes,m=d.length-
1;m>=0;m--)n=d[m],s=n.name,o=n.namespaceURI,o?(s=n.localName||s,e.hasAttributeNS(o,s)||t.removeAttributeNS(o,s)):e.hasAttribute(
s)||t.removeAttribute(s)}}var Fn,Wl="http://www.w3.org/1999/xhtml",J=typeof document>"u"?void 0:document,Gl=!!J&&"conten\
t"in J.createElement("template"),Vl=!!J&&J.createRange&&"createContextualFragment"in J.createRange();function Kl(t){var e=J.
createElement("template");return e.innerHTML=t,e.content.childNodes[0]}function zl(t){Fn||(Fn=J.createRange(),Fn.selectNode(
J.body));var e=Fn.createContextualFragment(t);return e.childNodes[0]}function Jl(t){var e=J.createElement("body");return e.
innerHTML=t,e.childNodes[0]}function Ql(t){return t=t.trim(),Gl?Kl(t):Vl?zl(t):Jl(t)}function Bn(t,e){var i=t.nodeName,n=e.
nodeName,s,o;return i===n?!0:(s=i.charCodeAt(0),o=n.charCodeAt(0),s<=90&&o>=97?i===n.toUpperCase():o<=90&&s>=97?n===i.toUpperCase():
!1)}function Yl(t,e){return!e||e===Wl?J.createElement(t):J.createElementNS(e,t)}function Xl(t,e){for(var i=t.firstChild;i;){
var n=i.nextSibling;e.appendChild(i),i=n}return e}function xo(t,e,i){t[i]!==e[i]&&(t[i]=e[i],t[i]?t.setAttribute(i,""):t.
removeAttribute(i))}var rd={OPTION:function(t,e){var i=t.parentNode;if(i){var n=i.nodeName.toUpperCase();n==="OPTGROUP"&&
(i=i.parentNode,n=i&&i.nodeName.toUpperCase()),n==="SELECT"&&!i.hasAttribute("multiple")&&(t.hasAttribute("selected")&&!e.
selected&&(t.setAttribute("selected","selected"),t.removeAttribute("selected")),i.selectedIndex=-1)}xo(t,e,"selected")},
INPUT:function(t,e){xo(t,e,"checked"),xo(t,e,"disabled"),t.value!==e.value&&(t.value=e.value),e.hasAttribute("value")||t.
removeAttribute("value")},TEXTAREA:function(t,e){var i=e.value;t.value!==i&&(t.value=i);var n=t.firstChild;if(n){var s=n.
nodeValue;if(s==i||!i&&s==t.placeholder)return;n.nodeValue=i}},SELECT:function(t,e){if(!e.hasAttribute("multiple")){for(var i=-1,
n=0,s=t.firstChild,o,r;s;)if(r=s.nodeName&&s.nodeName.toUpperCase(),r==="OPTGROUP")o=s,s=o.firstChild,s||(s=o.nextSibling,
o=null);else{if(r==="OPTION"){if(s.hasAttribute("selected")){i=n;break}n++}s=s.nextSibling,!s&&o&&(s=o.nextSibling,o=null)}
t.selectedIndex=i}}},ji=1,ad=11,dd=3,cd=8;function Qe(){}function Zl(t){if(t)return t.getAttribute&&t.getAttribute("id")||
t.id}function eu(t){return function(i,n,s){if(s||(s={}),typeof n=="string")if(i.nodeName==="#document"||i.nodeName==="HT\
ML"){var o=n;n=J.createElement("html"),n.innerHTML=o}else if(i.nodeName==="BODY"){var r=n;n=J.createElement("html"),n.innerHTML=
r;var a=n.querySelector("body");a&&(n=a)}else n=Ql(n);else n.nodeType===ad&&(n=n.firstElementChild);var c=s.getNodeKey||
Zl,d=s.onBeforeNodeAdded||Qe,m=s.onNodeAdded||Qe,f=s.onBeforeElUpdated||Qe,b=s.onElUpdated||Qe,P=s.onBeforeNodeDiscarded||
Qe,E=s.onNodeDiscarded||Qe,ce=s.onBeforeElChildrenUpdated||Qe,Te=s.skipFromChildren||Qe,Z=s.addChild||function(v,w){return v.
appendChild(w)},Ee=s.childrenOnly===!0,le=Object.create(null),yt=[];function kt(v){yt.push(v)}function Bi(v,w){if(v.nodeType===
ji)for(var _=v.firstChild;_;){var k=void 0;w&&(k=c(_))?kt(k):(E(_),_.firstChild&&Bi(_,w)),_=_.nextSibling}}function xt(v,w,_){
P(v)!==!1&&(w&&w.removeChild(v),E(v),Bi(v,_))}function ni(v){if(v.nodeType===ji||v.nodeType===ad)for(var w=v.firstChild;w;){
var _=c(w);_&&(le[_]=w),ni(w),w=w.nextSibling}}ni(i);function St(v){m(v);for(var w=v.firstChild;w;){var _=w.nextSibling,
k=c(w);if(k){var T=le[k];T&&Bn(w,T)?(w.parentNode.replaceChild(T,w),et(T,w)):St(w)}else St(w);w=_}}function $i(v,w,_){for(;w;){
var k=w.nextSibling;(_=c(w))?kt(_):xt(w,v,!0),w=k}}function et(v,w,_){var k=c(w);if(k&&delete le[k],!_){var T=f(v,w);if(T===
!1||(T instanceof HTMLElement&&(v=T,ni(v)),t(v,w),b(v),ce(v,w)===!1))return}v.nodeName!=="TEXTAREA"?Hi(v,w):rd.TEXTAREA(
v,w)}function Hi(v,w){var _=Te(v,w),k=w.firstChild,T=v.firstChild,Mt,Me,Ot,Wi,Ie;e:for(;k;){for(Wi=k.nextSibling,Mt=c(k);!_&&
T;){if(Ot=T.nextSibling,k.isSameNode&&k.isSameNode(T)){k=Wi,T=Ot;continue e}Me=c(T);var Gi=T.nodeType,qe=void 0;if(Gi===
k.nodeType&&(Gi===ji?(Mt?Mt!==Me&&((Ie=le[Mt])?Ot===Ie?qe=!1:(v.insertBefore(Ie,T),Me?kt(Me):xt(T,v,!0),T=Ie,Me=c(T)):qe=
!1):Me&&(qe=!1),qe=qe!==!1&&Bn(T,k),qe&&et(T,k)):(Gi===dd||Gi==cd)&&(qe=!0,T.nodeValue!==k.nodeValue&&(T.nodeValue=k.nodeValue))),
qe){k=Wi,T=Ot;continue e}Me?kt(Me):xt(T,v,!0),T=Ot}if(Mt&&(Ie=le[Mt])&&Bn(Ie,k))_||Z(v,Ie),et(Ie,k);else{var cs=d(k);cs!==
!1&&(cs&&(k=cs),k.actualize&&(k=k.actualize(v.ownerDocument||J)),Z(v,k),St(k))}k=Wi,T=Ot}$i(v,T,Me);var Bo=rd[v.nodeName];
Bo&&Bo(v,w)}var U=i,Tt=U.nodeType,Fo=n.nodeType;if(!Ee){if(Tt===ji)Fo===ji?Bn(i,n)||(E(i),U=Xl(i,Yl(n.nodeName,n.namespaceURI))):
U=n;else if(Tt===dd||Tt===cd){if(Fo===Tt)return U.nodeValue!==n.nodeValue&&(U.nodeValue=n.nodeValue),U;U=n}}if(U===n)E(i);else{
if(n.isSameNode&&n.isSameNode(U))return;if(et(U,n,Ee),yt)for(var as=0,ec=yt.length;as<ec;as++){var ds=le[yt[as]];ds&&xt(
ds,ds.parentNode,!1)}}return!Ee&&U!==i&&i.parentNode&&(U.actualize&&(U=U.actualize(i.ownerDocument||J)),i.parentNode.replaceChild(
U,i)),U}}var tu=eu(Hl),ld=tu;function p(t,e={},...i){let n=document.createElement(t);for(let[s,o]of Object.entries(e))o!==!1&&o!==void 0&&n.setAttribute(
s,String(o));return n.append(...i.filter(s=>!!s)),n}var Ye=t=>Object.keys(t).filter(e=>t[e]).join(" "),h=(t,e)=>t.querySelector(
e),Xe=t=>document.importNode(h(document,"#"+t).content.firstElementChild,!0);function Q(t,e){ld(t,p(t.localName,{},...e),
{childrenOnly:!0,getNodeKey:i=>i instanceof HTMLElement?i.dataset.key:void 0,onBeforeElUpdated(i,n){return n.toggleAttribute(
"open",i.hasAttribute("open")),i.title&&i.textContent===n.textContent&&(n.title||=i.title),!i.isEqualNode(n)}})}function L(t,e){
t.textContent!==e&&(t.textContent=e)}function Se(t,e){t.addEventListener("click",i=>{let n=i.target.closest("button");n&&
e(n.dataset)})}async function Ui(t,e){let i=t.querySelectorAll("button");i.forEach(n=>n.disabled=!0);try{await e(),h(t,"\
.error").textContent=""}catch(n){h(t,".error").textContent=n.message}i.forEach(n=>n.disabled=!1)}function $n(t,e){t.onsubmit=
i=>{i.preventDefault(),Ui(t,()=>e(n=>String(new FormData(t).get(n)??"").trim()))}}function Hn(t,e){return e.dataset.colour=
String([...t].reduce((i,n)=>(i*31+n.codePointAt(0))%1009,0)%6),e}var Wn="service:chat",R=t=>$(t).replace(/^user:/,"");var Gn=class{constructor(e,i,n){this.account=e;this.id=i;this.root=n;this.#e=e.device.window(i,n,1,s=>{this.rootWindow=s,
e.changed()})}account;id;root;window;rootWindow;count=0;#e;#t;#i=0;show(e){e<=this.count||(this.count=e,this.#t?.(),this.#t=
this.account.device.view(this.id,{tag:We(this.root),count:e},i=>{this.window=i,this.account.changed()}))}markRead(){let{
device:e,principal:i}=this.account,n=l(this.window?.messages.findLast(s=>$(s.sender)!==i));n<=Math.max(this.#i,this.window?.
tagged?.read??0)||(this.#i=n,e.markTagRead(this.id,We(this.root),n))}close(){this.#e(),this.#t?.()}};var Ni=50,Vn=class{constructor(e,i){this.account=e;this.timeline=i}account;timeline;window;withReplies;replies;permissions;members=[];count=0;#e=[];#t=0;get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:i,role:n}=this.timeline,s=n&&(e??i)?this.id.
replace(/^conv\//,""):"";return R(this.partner)||e?.title||e?.name||s}get dormant(){let{attributes:e,announced:i,pinned:n}=this.
timeline;return i===0&&!n&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||!this.timeline.
left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
return ve(this.timeline)/1e3}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||this.
isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}get others(){
return this.partner?[R(this.partner)]:this.members.filter(e=>e.principal!==this.account.principal).map(e=>e.name)}show(e){
if(e<=this.count)return;this.count=e;let{device:i,changed:n}=this.account,s=o=>r=>{this[o]=r,n()};this.#e.forEach(o=>o()),
this.#e=[i.window(this.id,0,e,s("withReplies")),i.view(this.id,{withoutReplies:!0,count:e},s("window"))]}reach(e){let{messages:i=[],
older:n}=this.withReplies??{},s=l(i[0])-e;!n||s<=0||i.length<this.count||this.show(this.count+Math.min(this.count,s+Ni/2))}openThread(e){
e!==(this.replies?.root??0)&&(this.replies?.close(),this.replies=e?new Gn(this.account,this.id,e):void 0,this.replies?.show(
this.count),this.account.changed())}async readMembers(){let e=++this.#t,i={list_participants:{timeline:this.id,page_size:1e3}},
n=await this.account.device.call(i).catch(()=>{});!n?.list_participants||e!==this.#t||(this.permissions=n.list_participants.
conversation??{},this.members=(n.list_participants.participants??[]).map(({user:s,role:o})=>({principal:s,name:R(s),moderator:o===
"PARTICIPANT_ROLE_MODERATOR"})),this.account.changed())}close(){this.openThread(0),this.#e.splice(0).forEach(e=>e()),this.
window=void 0,this.withReplies=void 0,this.count=0}};var ud=2e3,Kn=class{constructor(e,i,n){this.principal=e;this.device=i;this.changed=n}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#i="";#s=-1/0;async watch(e,i){
let n=JSON.stringify([e,i]);n!==this.#i&&(this.#i=n,i!==this.#t&&(this.#t=i,this.#e.clear(),this.typing.clear()),await this.
device.watch(e,i?[i]:[]),await this.readCursors())}async readCursors(){if(!this.#t)return;let e={list_cursors:{timeline:this.#t,
page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.cursors?.forEach(n=>this.#n(n)),this.changed()}take({
presence:e,receipt:i,signal:n}){if(e&&this.online.set(R(e.user),!!e.devices),i&&this.#n(i),n?.type==="typing"&&n.timelines?.
includes(this.#t)&&n.sender!==this.principal){let o=R(n.sender);clearTimeout(this.typing.get(o)),this.typing.set(o,setTimeout(
()=>this.stopTyping(o),2*ud))}this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.
changed()}signalTyping(){if(performance.now()-this.#s<ud)return;this.#s=performance.now();let e={timelines:[this.#t],sender:this.
principal,type:"typing"};this.device.call({signal:e}).catch(()=>{})}reached(e,i,n){return e.filter(s=>(this.#e.get(s)?.[i]??
0)>=n)}#n(e){if(e.timeline!==this.#t)return;let i=R(e.reader),{delivered:n=0,read:s=0}=this.#e.get(i)??{};this.#e.set(i,
{delivered:Math.max(n,Number(e.delivered_seq_id??0)),read:Math.max(s,$(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var zn=class{constructor(e,i,n,s){this.principal=e;this.device=i;this.backend=n;this.changed=s;this.user=R(e),this.live=
new Kn(e,i,s),i.status(o=>{let r=o.phase==="online"&&this.status?.phase!=="online";this.status=o,o.phase==="online"?this.
live.readCursors():this.live.online.clear(),(r||this.current?.members.length===0)&&this.current?.readMembers(),s()}),i.outbox(
o=>{this.outbox=o,s()}),i.timelines(o=>this.#a(o.filter(r=>r.id.startsWith("conv/")))),i.totals(({badge:o,mutedMentions:r=0})=>{
this.badge=o+r,s()})}principal;device;backend;changed;user;live;status;outbox=[];badge=0;openId="";#e=new Map;#t=[];#i;#s;#n=new Set;get conversations(){
return[...this.#e.values()].filter(e=>e.title).sort((e,i)=>+e.dormant-+i.dormant)}get current(){let e=this.#e.get(this.openId);
return e?.title?e:void 0}open(e){let i=this.#e.get(this.openId);i&&i.id!==e&&(i.close(),this.device.follow(i.id,I.Background)),
this.openId=e,(!i||i.id!==e)&&this.#o(e),this.#a(this.#t)}async leave(e){this.#n.add(e);try{await this.backend.leave(e)}catch(i){
throw this.#n.delete(e),i}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}watch(){let e=this.current?.
timeline.left?void 0:this.current,i=e?.members.map(s=>s.principal)??[],n=new Set([...i,...this.conversations.flatMap(s=>s.
partner??[])]);n.delete(this.principal),this.live.watch([...n].slice(0,1024).sort(),e?.id??"")}take(e){e.kind==="news"&&
this.live.take(e.frame),e.kind==="history_changed"&&this.current?.openThread(0),!(e.kind!=="arrived"||e.timeline!==this.
openId)&&(this.live.stopTyping(R(e.new.sender)),e.new.sender===Wn&&this.current?.readMembers())}#o(e){this.#s?.(),this.#i=
void 0,this.#s=void 0,!(!e||this.#e.has(e))&&(this.#s=this.device.window(e,0,1,({timeline:i})=>{i.hidden&&(this.#i=i,this.#a(
this.#t))}))}#r(){let e=this.current;!e||e.count>0||(this.device.follow(e.id,I.OnScreen),e.show(Ni),e.readMembers())}#a(e){
this.#t=e,e.some(n=>n.id===this.#i?.id)&&(this.#i=void 0);let i=this.#e;this.#e=new Map;for(let n of this.#i?[this.#i,...e]:
e){if(n.left&&this.#n.delete(n.id)){this.forget(n.id);continue}let s=i.get(n.id)??new Vn(this,n);s.timeline=n,this.#e.set(
n.id,s),i.delete(n.id)}i.forEach(n=>n.close()),this.#r(),this.changed()}};var Jn=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),md=[...Jn.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function fd(t,e,i){let n=Pe(i);if(!Jn.has(n))return;let s=t.get(n)??new Set;i.attributes?.on==="true"?s.add(e):s.delete(
e),s.size>0?t.set(n,s):t.delete(n)}function pd({summary:t,oldReactions:e},i){let n=new Map([...e].map(([s,o])=>[s,{key:s,
count:o.size,own:o.has(i)}]));for(let{key:s,count:o,own:r}of t?.reactions??[]){let a=n.get(s)??{count:0,own:!1};n.set(s,
{key:s,count:o+a.count-Number(r&&a.own),own:r||a.own})}return[...n.values()]}async function So({device:t,openId:e,user:i},n,s){
let o=n.oldReactions.get(s)?.has(i);if(o){let r={target:String(n.seq),on:"false"};await t.send(e,{type:"reaction",payload:s,
attributes:r,silent:!0})}n.summary?.reactions.some(r=>r.key===s&&r.own)?await t.unreact(e,n.seq,s):o||await t.react(e,n.
seq,s)}async function hd({device:t,openId:e},i,n){let{read:s}=await t.call({read:{timeline:e,tags:[`react/${i.seq}/${n}`],
limit:20}});return[...new Set([...i.oldReactions.get(n)??[],...(s?.messages??[]).map(r=>R(r.sender))])].join(", ")+(s?.has_more?
" and others":"")}function Ze(t,e){let i=document.body.appendChild(Xe(t)),n=h(i,"form");return $n(n,s=>e(s).then(()=>i.close())),h(i,".dis\
miss").onclick=()=>i.close(),i.onclose=()=>i.remove(),i.showModal(),{form:n,run:s=>Ui(n,()=>s().then(()=>i.close()))}}function gd(t){
let{form:e,run:i}=Ze("picker",async()=>{});Q(h(e,".emojis"),md.map(n=>p("button",{type:"button","data-emoji":n},n))),Se(
e,({emoji:n})=>n&&i(()=>t(n))),h(e,"button").focus()}var bd=t=>t.split(/[\s,]+/).filter(Boolean);async function vd({backend:t,
conversations:e},i){let{form:n,run:s}=Ze("create",async c=>{let d={title:c("title"),members:bd(c("members")),open:!!c("o\
pen"),hide_history:!!c("hide")},m=e.find(b=>b.timeline.attributes?.["tidemark.import.source"]&&!b.isGroup&&b.writable&&b.
title===d.members.join(" ")),f=!d.title&&!d.open&&!d.hide_history;i(f&&m?m.id:await t.create(d))});Se(n,({join:c})=>c&&s(
()=>t.join(c).then(i)));let o=new Set(e.filter(c=>!c.timeline.left).map(c=>c.id)),a=(await t.openGroups().catch(()=>[])).
filter(({id:c})=>!o.has(c)).map(({id:c,title:d})=>p("li",{},p("span",{},d),p("button",{type:"button",class:"plain","data\
-join":c,"aria-label":"Join "+d},"Join")));Q(h(n,".people"),a),h(n,".directory").hidden=a.length===0}async function wd(t){
let{account:e,id:i}=t,{form:n,run:s}=Ze("members",r=>e.backend.add(i,bd(r("members"))));h(n,".leave").onclick=()=>s(()=>e.
leave(i)),Se(n,({remove:r})=>r&&s(()=>e.backend.remove(i,r)));let o=()=>Q(h(n,".people"),t.members.map(r=>iu(t,r)));o(),
await t.readMembers(),o()}function iu({account:t,moderates:e},{name:i,moderator:n}){let s=i===t.user,o=s||t.live.online.
get(i),r=[s&&"you",n&&"moderator",o&&!s&&"online"].filter(Boolean).join(", "),a={type:"button",class:"plain danger","dat\
a-remove":i,"aria-label":"Remove "+i};return p("li",{class:Ye({online:o}),"data-key":i},p("span",{},i,r&&p("small",{}," "+
r)),e&&!s&&p("button",a,"Remove"))}var kd="chat.devices",yd=["laptop","phone","tablet"],xd=()=>{},ge=()=>JSON.parse(localStorage.getItem(kd)??"[]");function Sd(t){
addEventListener("storage",xd=t),t()}function To(t){localStorage.setItem(kd,JSON.stringify(t)),xd()}var Td=()=>`${yd[ge().
length%yd.length]}-${crypto.randomUUID().slice(0,8)}`;function ei(t){let e=ge(),i=e.findIndex(n=>n.device===t.device);To(
i<0?[...e,t]:e.with(i,t))}var Md=t=>To(ge().filter(e=>e.device!==t)),Od=(t,e)=>To(ge().map(i=>i.device===t?{...i,cut:e}:
i)),Mo=t=>ge().some(e=>e.device===t&&e.cut);var Oo="service-worker.js",nu=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>Oo});async function Pd(t){
await navigator.serviceWorker.register(nu?.createScriptURL(Oo)??Oo);let{pushManager:e}=await navigator.serviceWorker.ready,
i={userVisibleOnly:!0,applicationServerKey:t};try{return await e.subscribe(i)}catch(n){if(n.name!=="InvalidStateError")throw n;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(i)}}var Qn=class{constructor(e,i){this.device=e;this.
backend=i}device;backend;#e="";get on(){return ge().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await Pd(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await Pd(this.#e)),this.#t(!0)}async turnOff(){!ge().some(i=>i.push&&i.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let i=ge().find(n=>n.device===this.device);i&&ei({...i,push:e})}};function Ad(t){let e=()=>{let i=new URLSearchParams(
location.hash.slice(1)),[n,s]=[i.get("device"),i.get("conversation")];!n||!s||(history.replaceState(null,"",location.pathname+
location.search),t(n,s))};addEventListener("hashchange",e),e()}var _d=({id:t,seq:e})=>({reply_to:t,reply_seq_id:String(e)}),su=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function Dd({
id:t,attributes:e},i){let{reply_to:n="",reply_seq_id:s}=e,o=!s&&su.test(t)&&/^[1-9]\d*$/.test(n);return i.find(r=>(o?String(
r.seq):r.id)===n)}function Yn({sender:t,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==t.toLowerCase()?`${t} (${e}\
)`:t}function Po({attributes:t}){let e=i=>typeof i=="string"?i:"";try{return JSON.parse(t.attachments??"[]").map(({title:n,
name:s,url:o,path:r})=>{let a=e(n)||e(s)||e(r).split("/").at(-1)||"unnamed",c=[o,r].map(e).find(d=>/^https?:/.test(d));return c?
`File: ${a} ${c}`:`File: ${a}`})}catch{return[]}}var Xn=t=>t.text||(Po(t)[0]??"");var Cd={recalled:!0,text:"Message removed",attributes:{},tags:[]},ou=t=>!!F(t)||"revision"in t&&!!t.revision?.redacted&&
!!t.silent,Fi=t=>t.type!=="reaction"&&t.type!=="about"&&!ou(t),Ao=({reason:t})=>t==="PARTICIPANTS_CHANGED"||t==="DIVERGE\
D";function Zn(t){return{id:t.message_id,seq:l(t),sender:R(t.sender),text:Pe(t),oldReactions:new Map,time:new Date(t.client_time??
t.server_time),attributes:t.attributes??{},edited:!!(t.revision??t.attributes?.edited),tags:G(t),root:re(t),notice:t.sender===
Wn,...t.revision?.redacted&&Cd}}function ti(t,e){return{id:t.id,seq:0,sender:e,text:Pe(t),oldReactions:new Map,time:new Date(
t.clientTime||t.sinceMillis),attributes:t.attributes,pending:t,tags:G(t),root:re(t)}}function wt(t,e){let i=Number(t?.timeline.
attributes?.["tidemark.import.start"])||0,n=(t?.messages??[]).filter(a=>l(a)>=i),s=n.filter(Fi).map(a=>({...Zn(a),summary:t?.
summaries?.[l(a)]})),o=new Map(s.map(a=>[a.seq,a])),r=(a,c)=>{let d=c.type==="reaction"&&o.get(Number(c.attributes?.target));
d&&fd(d.oldReactions,a,c)};n.forEach(a=>r(R(a.sender),a));for(let a of t?.pending??[]){if(a.kind==="append"){Fi(a)?s.push(
ti(a,e)):a.reason?Object.assign(o.get(Number(a.attributes.target))??{},{pending:a}):r(e,a);continue}let c=a.kind==="reca\
ll"?Cd:{text:Pe(a),tags:G(a),edited:!0},d=o.get(a.target);Ao(a)?s.push({...ti(a,e),...c}):d&&Object.assign(d,{pending:a},
!a.reason&&c)}return s}var _o=t=>new Intl.DateTimeFormat(void 0,t).format,Rd=t=>t.toDateString()===new Date().toDateString(),
ru=_o({dateStyle:"long"}),au=_o({dateStyle:"medium"}),Do=_o({timeStyle:"short"}),Co=t=>Rd(t)?"Today":ru(t),Ed=t=>Rd(t)?Do(
t):au(t);var Id=await nd(),du=200,es=class{constructor(e){this.account=e}account;#e="";#t;#i;get answered(){return!!this.#t}ask(e,i){
let n=JSON.stringify([e,[...i].sort()]);if(!Id||n===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[n,void 0,
new AbortController];let{signal:s}=this.#i;e&&setTimeout(async()=>{let o=await this.#s(e,i,s).catch(()=>{});!o||s.aborted||
(this.#t=o,this.account.changed())},du)}hits(e){return(this.#t??[]).filter(i=>i.timeline===e).map(i=>({seq:Number(i.seq_id),
sender:R(i.sender),time:new Date(i.server_time),excerpt:(i.snippet??[]).map(({text:n,match:s})=>s?p("mark",{},n):n)}))}async#s(e,i,n){
n.throwIfAborted();let{backend:s,principal:o,user:r}=this.account,a=await s.token(),c=o===r?i.map(d=>({timeline:d})):[{prefix:"\
conv/"}];return(await Promise.all(c.map(d=>cu({query:e,...d},a,n)))).flat()}};async function cu(t,e,i){let n=await fetch(
Id+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:i,body:JSON.stringify({...t,type:"text",page_size:50})});if(!n.ok)throw new Error(await n.text());return(await n.
json()).hits??[]}var Ro={All:()=>!0,Groups:t=>t.isGroup,People:t=>!t.isGroup},Eo=50,ts=class{constructor(e,i,n){this.root=e;this.account=
i;this.#e=h(e,".search"),this.#t=new es(i),this.#e.oninput=i.changed,Se(e,({folder:s,conversation:o,seq:r})=>{o&&n(o,Number(
r??0)),this.#i=s??this.#i,i.changed()})}root;account;#e;#t;#i="All";#s=0;focus(e){(this.root.querySelector(`[data-conver\
sation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;Q(h(this.root,".folders"),Object.keys(Ro).
map(a=>this.#n(a)));let i=this.#e.value.trim(),n=this.account.conversations.filter(Ro[this.#i]);this.#t.ask(this.account.
status?.phase==="online"?i:"",n.map(a=>a.id));let s=i?await this.#c(n,i):n.map(a=>this.#r(a));if(e!==this.#s)return;Q(h(
this.root,".list"),s.slice(0,i?Eo:void 0));let o=this.#t.answered?"here and on the server":"on this device",r=`${s.length}\
 found ${o}${s.length>Eo?`, ${Eo} shown`:""}`;L(h(this.root,".note"),i?r:s.length?"":"No conversations yet")}#n(e){let i={
"data-folder":e,"aria-pressed":String(e===this.#i)};return p("button",i,e,qd(this.account.conversations.filter(Ro[e])))}#o(e){
let{outbox:i,user:n}=this.account,s=i.findLast(r=>r.timeline===e.id&&r.kind==="append"&&Fi(r)),{newest:o}=e.timeline;return s?
ti(s,n):o&&Fi(o)?Zn(o):void 0}#r(e){let i=this.#o(e),n=i?.sender===this.account.user?"You: ":e.isGroup?`${i?.sender}: `:
"",s=this.account.outbox.some(d=>d.timeline===e.id&&Ao(d)),o=e.lifetime?"No messages":"No messages yet",r=s?"Not sent: o\
pen to decide":i?n+Xn(i):o,a=e.timeline.left?"You are no longer a member":r,c=e.id===this.account.openId&&"true";return p(
"li",{"data-key":e.id},p("button",{class:"row","data-conversation":e.id,"aria-current":c},...this.#a(e,i),p("span",{class:"\
flags"},e.lifetime>0&&Xe("timed"),e.timeline.muted&&Xe("muted"),e.timeline.pinned&&Xe("pinned")),p("span",{class:"last"},
p("span",{class:"preview"},a),!!e.timeline.unreadMentions&&p("span",{class:"at",role:"img","aria-label":"mentions you"},
"@"),qd([e]))))}#a(e,i){let n=!e.isGroup&&this.account.live.online.get(e.title),s=p("span",{class:Ye({avatar:!0,group:e.
isGroup,online:n}),"aria-hidden":"true"},[...e.title][0].toUpperCase());return[Hn(e.title,s),p("strong",{},e.title),n&&p(
"span",{class:"unseen"},"online"),i&&p("time",{},Ed(i.time))]}async#c(e,i){let n=new RegExp(i.replace(/[\\^$.*+?()[\]{}|]/g,
"\\$&"),"iu");return(await Promise.all(e.map(async o=>{let r=(await this.account.device.messages(o.id)).filter(d=>d.type===
"text").map(Zn),a=r.filter(d=>!d.recalled&&n.test(d.text)),c=new Set([...a,...r.filter(d=>d.recalled)].map(d=>d.seq));return[
...a.map(d=>({c:o,...d,excerpt:lu(d.text,n)})),...this.#t.hits(o.id).filter(d=>!c.has(d.seq)).map(d=>({c:o,...d}))]}))).
flat().filter(o=>!o.c.isGone(o.seq)).sort((o,r)=>+r.time-+o.time).map(o=>p("li",{"data-key":`${o.c.id} ${o.seq}`},p("but\
ton",{class:"row found","data-conversation":o.c.id,"data-seq":o.seq},...this.#a(o.c,o),p("span",{class:"preview"},`${o.sender}\
: `,...o.excerpt))))}};function qd(t){let{badge:e,badgeDialogs:i,unreadDialogs:n}=vt(t.map(o=>o.timeline)),s=e?" unread":
i?"marked as unread":"unread, muted";return n>0&&p("span",{class:Ye({badge:!0,dot:!e,quiet:!i})},e>0&&String(e),p("span",
{class:"unseen"},s))}function lu(t,e){let{index:n,0:s}=e.exec(t),o=n+s.length;return[n>30&&"\u2026",t.slice(Math.max(0,n-
30),n),p("mark",{},s),t.slice(o,o+30),t.length>o+30&&"\u2026"]}var Io=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,Ld=t=>t.replace(/(?<![.-])[.-]+$/,"");function jd(t,e){let i=Ld(t);
return[t,i].find(n=>e.includes(n))??e.find(n=>n.toLowerCase()===i.toLowerCase())}function qo(t,{members:e,account:i}){let n=i.
principal.slice(0,-i.user.length),s=["all",...e.map(o=>o.name)];return[...t.matchAll(Io)].flatMap(([,o=""])=>{let r=jd(o,
s)??(e.length===0&&Ld(o));return r?r==="all"?He:pi(e.find(a=>a.name===r)?.principal??n+r):[]})}function Ud(t){let e=[...t.
matchAll(Io)].at(-1);return e&&e.index+e[0].length===t.length?e[1]:void 0}var Nd=({tags:t},e)=>t.includes(He)||t.includes(
pi(e));function Fd(t,{tags:e}){if(typeof t!="string"||e.length===0)return[t];let i=e.filter(n=>n.startsWith("@")).map(n=>R(
n.slice(1)));return t.split(Io).flatMap((n,s)=>{if(s%2===0)return[n];let o=jd(n,i)?.length;return o?[p("span",{class:"me\
ntion"},"@"+n.slice(0,o)),n.slice(o)]:["@"+n]})}var uu=6,is=class{constructor(e,i,n){this.list=e;this.input=i;this.account=n;e.id="offers-"+crypto.randomUUID(),i.setAttribute(
"aria-controls",e.id),i.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let s of["input","keyup","click","blur"])
i.addEventListener(s,()=>this.render());e.onmousedown=s=>s.preventDefault(),e.onclick=({target:s})=>this.#o(s.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#s(){return Ud(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:i,isComposing:n}){let s=this.#e[this.#t];if(!s||i||n)return!1;let o={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(o!==void 0)this.#t=(this.#t+o)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&s!==this.#s)
this.#o(s);else return!1;return this.render(),!0}render(){let{list:e,input:i}=this;this.#e=this.#n().slice(0,uu),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,Q(e,this.#e.map((n,s)=>p("li",{id:`${e.id}-${s}`,role:"option","\
data-key":n,"aria-selected":String(s===this.#t)},"@"+n,n==="all"&&p("small",{}," everybody here")))),e.hidden?i.removeAttribute(
"aria-activedescendant"):i.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#n(){let e=this.account.current,i=this.#s?.
toLowerCase();if(!e||i===void 0||this.#i||document.activeElement!==this.input)return[];let n=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),s=o=>+(o.length===i.length);return[...n].filter(o=>o.toLowerCase().startsWith(i)).sort((o,r)=>s(
r)-s(o))}#o(e){let i=this.#s;if(!e||i===void 0)return;let n=this.input.selectionStart;this.input.setRangeText(e+" ",n-i.
length,n,"end"),this.input.dispatchEvent(new Event("input"))}};var mu=16,ns=class{constructor(e,i){this.account=i;let n=h(e,".composer");this.#e=h(n,"textarea"),this.#t=h(e,".context"),
this.#i=h(e,".refusal"),this.#s=new is(h(n,".offers"),this.#e,i),h(this.#t,"button").onclick=()=>this.#c(),n.onsubmit=s=>{
s.preventDefault(),this.#d()},this.#e.oninput=()=>{this.#n.set(this.#o,{about:this.#r.about,text:this.#e.value}),L(this.#i,
""),i.live.signalTyping()},this.#e.onkeydown=s=>{if(this.#s.take(s))return s.preventDefault();s.key==="Escape"&&this.#c(),
!(s.key!=="Enter"||s.shiftKey||s.isComposing)&&(s.preventDefault(),n.requestSubmit())}}account;#e;#t;#i;#s;#n=new Map;get#o(){
return`${this.account.current?.replies?.root??0} ${this.account.openId}`}get#r(){let e=this.#n.get(this.#o)??{text:""},{
about:i,text:n}=e;return i&&this.account.current?.isGone(i.line.seq)?{text:i.edit?"":n}:e}reply(e){this.#a({text:this.#r.
about?.edit?"":this.#r.text,about:{line:e,edit:!1}})}edit(e){this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.
focus()}render(){let{text:e,about:i,refusal:n=""}=this.#r;this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.
account.current?.replies?"Reply in the thread":"Write a message",this.#s.render(),L(this.#i,n),this.#t.hidden=!i,h(this.#t,
"p").textContent=i?`${i.edit?"Editing":"Replying to "+i.line.sender}: ${i.line.text}`:""}#a(e){this.#n.set(this.#o,e),this.
render(),this.focus()}#c(){this.#a({text:this.#r.about?.edit?"":this.#r.text})}async#d(){let{device:e,openId:i,current:n}=this.
account,s=this.#o,o=this.#r,{about:r}=o,a=o.text.trim();if(!a||!n)return;let c=r?.edit?r.line:void 0,d=fu(a,n,c);if(d.length>
mu)return this.#a({...o,refusal:"That is too many mentions for one message."});if(d.includes(He)&&!n.mayMentionAll&&!c?.
tags.includes(He))return this.#a({...o,refusal:"Only moderators can mention @all here."});let m=r&&(r.edit?r.line.attributes:
_d(r.line)),f={type:"text",payload:a,attributes:m,tags:d};this.#a({text:""});try{await(r?.edit?e.edit(i,r.line.seq,f):e.
send(i,f))}catch(b){this.#n.set(s,{...o,refusal:b.message}),this.render()}}};function fu(t,e,i){let n=qo(i?.text??"",e),
s=i?.tags.filter(o=>!n.includes(o))??(e.replies?[We(e.replies.root)]:[]);return[...new Set([...s,...qo(t,e)])]}function Bd(t,e,i){let{device:n}=t.account,s=t.window?.timeline;if(!s||s.left||document.hidden)return;let{id:o,read:r,complete:a,
unreadMentions:c,nextMention:d=0}=s,m=0;e&&(m=t.replies?pu(t,r):a),c&&(m=i(d)?d:Math.min(m,d-1));let f=s.stale&&t.account.
status?.phase==="online";m>r&&!f&&n.markRead(o,m),e&&t.replies?.markRead()}function pu({withReplies:t,replies:e,account:i},n){
let s=t?.messages[0];if(!s||t.loading||t.older&&l(s)>n+1)return 0;let o=t.messages.find(r=>l(r)>n&&!r.silent&&$(r.sender)!==
i.principal&&re(r)!==e?.root);return o?l(o)-1:t.timeline.complete}var hu=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function Lo(t){return t.split(hu).flatMap((e,i)=>{if(i%2===0)return[e];let n=gu(
e),s=URL.canParse(n)?new URL(n):void 0;return!s||s.username||s.password?[e]:[p("a",{href:s.href,target:"_blank",rel:"noo\
pener noreferrer"},n),e.slice(n.length)]})}function gu(t){let e=t.split(")").length-t.split("(").length,i=t.length;for(;"\
.,;:!?'".includes(t[i-1])||t[i-1]===")"&&e-- >0;)i--;return t.slice(0,i)}var bu={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function $d(t,e,i){let n=d=>d.sender===t.account.user,s=t.replies?.root,o=Math.max(t.replies?.
window?.tagged?.count??0,e.filter(d=>d.root).length),r=[...e,...wt(s?t.window:t.withReplies,t.account.user)],a=e.flatMap(
(d,m)=>{let[f,b]=[e[m-1],e[m+1]],P=Co(d.time),E=!f||Co(f.time)!==P,ce=E&&p("li",{class:"day"},P);if(d.notice)return[ce,p(
"li",{class:"notice","data-key":d.id},d.text)];let Te=E||f.seq===s||Yn(f)!==Yn(d),{pending:Z,recalled:Ee}=d,le=n(d),yt=!b||
!n(b)||!b.seq,kt=Z?.state==="queued"||Z?.state==="unknown",Bi=!le&&Nd(d,t.account.principal),xt=Ye({message:!0,own:le,mentioned:Bi,
first:Te,recalled:Ee,waiting:kt,failed:Z?.reason}),ni=p("strong",{class:Ye({sender:!0,unseen:le||!Te||!t.isGroup})},Yn(d)),
{reply_to:St,topic:$i,forwarded_from:et}=d.attributes,Hi=St?Dd(d,r):void 0,U=!!St&&!(s&&Hi?.seq===s);return[ce,p("li",{class:xt,
"data-key":d.id,"data-seq":d.seq,tabindex:-1},p("div",{class:"bubble"},Hn(d.sender,ni),$i?jo(`Topic: ${$i}`):U&&wu(Hi),!!et&&
jo(`Forwarded from ${et}`),...Po(d).map(jo),p("span",{class:"text"},...Lo(d.text).flatMap(Tt=>Fd(Tt,d))),p("time",{},d.edited&&
!Ee&&"edited \xB7 ",Do(d.time)),d.seq>0&&!Ee&&t.mayReact&&yu(t,d,d.id===i)),!Ee&&ku(t,d,d.id===i),!s&&vu(d,d.id===i),Z?xu(
Z):le&&yt&&!d.root&&!s&&!t.timeline.left&&Su(t,d.seq)),d.seq===s&&p("li",{class:"divider"},Hd(o))]});return[!!s&&t.isGone(
s)&&p("li",{class:"divider"},"The first message is not available"),...a]}var Hd=t=>t===1?"1 reply":`${t||"No"} replies`;
function vu({id:t,root:e,summary:i},n){let{count:s=0,unread:o=0}=i?.replies??{},r={class:"replies","data-do":"Thread","d\
ata-id":t,tabindex:!n&&-1};return e?p("button",r,"In a thread"):s>0&&p("button",r,Hd(s),o>0&&p("span",{class:"badge"},` ${o}\
 new`))}var jo=t=>p("span",{class:"detail"},...Lo(t));function wu(t){return p("span",{class:"quote"},p("span",{class:"un\
seen"},"In reply to "),t?`${t.sender}: ${Xn(t)}`:"an earlier message")}function yu(t,e,i){let n=e.sender===t.account.user,
s={"data-id":e.id,tabindex:!i&&-1},o=m=>p("button",{...s,"data-do":m},m),r=[...Jn].map(([m,f])=>p("button",{...s,class:"\
emoji","data-do":"React","data-emoji":m,"aria-label":f},m)),a=p("button",{...s,class:"emoji","data-do":"Pick","aria-labe\
l":"More reactions"},"+"),c=!t.replies&&!e.root,d=[o("Reply"),c&&o("Thread"),n&&o("Edit"),n?o("Recall"):t.moderates&&o("\
Remove")];return p("div",{class:"actions"},...t.writable?d:[],...r,a)}function ku(t,e,i){let n=pd(e,t.account.user);return n.
length>0&&p("div",{class:"reactions"},...n.map(({key:s,count:o,own:r})=>p("button",{"data-do":"React","data-id":e.id,"da\
ta-emoji":s,"aria-pressed":String(r),tabindex:!i&&-1,disabled:!t.mayReact&&""},p("bdi",{},s),` ${o}`)))}function xu({id:t,
state:e,reason:i,detail:n}){let s=(r,a=r)=>!!i&&p("button",{"data-do":r,"data-id":t},a);if(i==="PARTICIPANTS_CHANGED")return p(
"p",{class:"state"},"The server was restored, and the members may have changed. Send this to those who are here now?",s(
"Retry","Send"),s("Discard"));if(i==="DIVERGED")return p("p",{class:"state"},"Not applied: the server has lost the messa\
ge",s("Discard"));let o=i==="REFUSED"&&n?`: ${n}`:i&&` (${i})`;return p("p",{class:"state"},bu[e],o,s("Retry"),s("Discar\
d"))}function Su(t,e){let i=t.account.live.reached(t.others,"read",e),n=t.account.live.reached(t.others,"delivered",e);if(!t.
isGroup||!i.length)return p("p",{class:"state"},i.length?"Read":n.length?"Delivered":"Sent");let s=p("summary",{},`Read \
by ${i.length} of ${t.others.length}`);return p("details",{class:"receipt"},s,i.join(", "))}var ii={week:604800,day:86400,hour:3600,minute:60,second:1},Tu=[0,30,5*ii.minute,ii.hour,ii.day,ii.week,4*ii.week];function Uo(t){
let[e,i]=Object.entries(ii).find(([,n])=>t%n===0);return`${t/i} ${e}${t===i?"":"s"}`}function Wd({account:t,id:e,lifetime:i}){
let{form:n}=Ze("lifetime",o=>t.backend.setLifetime(e,Number(o("seconds")))),s=[...new Set([...Tu,i])].sort((o,r)=>o-r);Q(
h(n,".timers"),s.map(o=>p("label",{class:"choice"},p("input",{type:"radio",name:"seconds",value:o,checked:o===i&&""}),o?
Uo(o):"Off"))),h(n,":checked").focus()}async function Gd(t){if(await t.readMembers(),!t.permissions)throw new Error("The\
 permissions are unknown while the device is offline.");let{form:e}=Ze("permissions",i=>t.account.backend.setPermissions(
t.id,{readers_react:!!i("react"),moderators_mention_all:!!i("all")}));h(e,"[name=react]").checked=!!t.permissions.readers_react,
h(e,"[name=all]").checked=!!t.permissions.moderators_mention_all}var Vd=36e5;function Kd(t){let{account:e,id:i,timeline:n}=t,{device:s}=e,o={[n.pinned?"Unpin":"Pin to the top"]:()=>s.pin(
i,!n.pinned),"Mute for an hour":()=>s.muteUntil(i,Date.now()+Vd),"Mute for a day":()=>s.muteUntil(i,Date.now()+24*Vd),"M\
ark as unread":()=>(e.open(""),s.setMarkedUnread(i,!0)),"Clear and hide until the next message":()=>(e.open(""),s.hide(i))};
n.unread>0&&(o["Mark all as read"]=()=>s.markRead(i,n.complete)),(t.isGroup?t.moderates:t.writable)&&(o["Disappearing me\
ssages\u2026"]=async()=>Wd(t)),t.moderates&&(o["Permissions\u2026"]=()=>Gd(t));let{form:r,run:a}=Ze("options",c=>e.backend.
rename(i,c("title")));h(r,"h2").textContent=t.title,h(r,".rename").hidden=!t.moderates,h(r,"input").value=t.title,Q(h(r,
".choices"),Object.keys(o).map(c=>p("button",{type:"button",class:"plain","data-action":c},c))),Se(r,({action:c})=>c&&a(
o[c]))}function Jd(t){let{user:e}=t.account,i=wt(t.window,e);if(t.replies){let{root:s,rootWindow:o,window:r}=t.replies,a=[...i,
...wt(o,e)].find(c=>c.seq===s);return[...a?[a]:[],...wt(r,e),...zd(t)]}let n=s=>s.seq||Number.MAX_SAFE_INTEGER;return[...i,
...Mu(t,i),...zd(t)].sort((s,o)=>n(s)-n(o))}function Mu({window:t,withReplies:e,account:i},n){let s=wt(t&&e,i.user).filter(
d=>d.root),o=new Set(n.map(d=>d.seq)),r=new Set(n.filter(d=>!d.notice).map(d=>d.seq)),a=new Map(s.filter(d=>d.seq).map(d=>[
d.root,d])),c=d=>a.get(d.root)===d&&!r.has(d.root);return s.filter(d=>!d.seq||(d.pending?.reason||c(d))&&!o.has(d.seq))}
function zd({id:t,account:e}){return e.outbox.flatMap(i=>{let n=i.timeline===t&&i.reason&&F(i);return n?{...ti(i,e.user),
text:`${n.removed?"Take back":"React"} ${n.key}`}:[]})}var Ou=40,Qd=24,ss=class{constructor(e,i){this.root=e;this.account=i;this.#e=new ns(e,i),this.#t=h(e,".scroll"),this.#i=
h(e,".messages"),h(e,".mute").onclick=()=>i.device.mute(i.openId,!i.current?.timeline.muted),h(e,".options").onclick=()=>Kd(
i.current),h(e,".forget").onclick=()=>i.forget(i.openId),h(e,".older").onclick=()=>{let n=i.current?.replies??i.current;
n?.show(n.count+Ni)},h(e,".in-thread button").onclick=()=>this.#a(0),h(e,".jump").onclick=()=>this.#c(),this.#i.onpointerover=
({target:n})=>this.#d(n.closest(".reactions button")),h(e,".composer").addEventListener("submit",()=>this.#t.scrollTop=0),
Se(this.#i,n=>this.#g(n.do,n.id,n.emoji)),this.#t.onscroll=()=>this.#l(),this.#t.onkeydown=n=>this.#f(n),this.#t.addEventListener(
"focusin",i.changed),this.#t.addEventListener("focusout",i.changed)}root;account;#e;#t;#i;#s=[];#n;open(e,i){this.account.
open(e);let n=this.account.current;n?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),n?.openThread(0),
this.#n=i,this.#t.scrollTop=0,this.#e.render()}render(e){let{account:i,root:n}=this;L(h(n,"h3"),e.title);let s=!e.writable&&
!e.timeline.left&&"read-only";L(h(n,".presence"),[s,Au(e),Pu(e)].filter(Boolean).join(" \xB7 ")),h(n,".mute").ariaPressed=
String(!!e.timeline.muted);let o=!!e.timeline.left;h(n,".members").hidden=!e.isGroup||o,h(n,".mute").hidden=o,h(n,".opti\
ons").hidden=o,h(n,".composer").hidden=!e.writable,h(n,".gone").hidden=!o,L(h(n,".gone p"),o?"You were removed from this\
 group, or left it on another device.":""),h(n,".older").hidden=!e.hasOlder,h(n,".in-thread").hidden=!e.replies,h(n,".li\
fetime").hidden=!e.lifetime,L(h(n,".lifetime span"),e.lifetime?`Messages disappear after ${Uo(e.lifetime)}`:""),h(n,".ju\
mp").hidden=!e.timeline.unreadMentions||o,L(h(n,".jump .badge"),String(e.timeline.unreadMentions??""));let r=[...i.live.
typing.keys()],a=r.length?`${r.join(", ")} ${r.length>1?"are":"is"} typing\u2026`:"";L(h(n,".typing"),a),this.#s=Jd(e),Q(
this.#i,$d(e,this.#s,this.#o()?.dataset.key)),this.#e.render(),this.#u(e),this.#l()}#o(){return this.#i.querySelector(".\
message:focus-within")}#r(e){return this.#i.querySelector(`[data-seq="${e}"]`)}#a(e){let i=this.account.current,n=i.window?.
messages.find(s=>l(s)===i.replies?.root);i.openThread(e),this.#n=n?l(n):0,this.#t.scrollTop=0,this.render(i)}#c(){let{id:e,
nextMention:i}=this.account.current.timeline;i&&(this.open(e,i),this.account.device.markRead(e,i))}async#d(e){let i=this.#s.
find(({id:n})=>n===e?.dataset.id);!e||!i||e.title||(e.title=await hd(this.account,i,e.dataset.emoji).catch(()=>""))}#u(e){
if(this.#n===void 0)return;this.#n&&e.reach(this.#n);let i=e.withReplies?.messages.find(o=>l(o)===this.#n);if(i&&re(i)&&
!e.replies)return e.openThread(re(i));let n=matchMedia("(pointer: coarse)").matches?this.#t:this.#e,s=this.#n?this.#r(this.#n):
n;s?.focus(),s&&(this.#n=void 0)}#l(){this.account.current&&Bd(this.account.current,this.#t.scrollTop>-Ou,e=>{let i=this.#r(
e)?.getBoundingClientRect(),{top:n,bottom:s}=this.#t.getBoundingClientRect();return!!i&&i.bottom>n+Qd&&i.top<s-Qd})}#f(e){
let i={ArrowUp:-1,ArrowDown:1}[e.key];if(!i)return;e.preventDefault();let n=[...this.#i.querySelectorAll(".message")],s=this.#o();
(s?n[n.indexOf(s)+i]:n.at(-1))?.focus()}#g(e,i,n){let{device:s,openId:o}=this.account,r=this.#s.find(a=>a.id===i);switch(this.#e.
focus(),e){case"Reply":return r.root&&!this.account.current?.replies&&this.#a(r.root),this.#e.reply(r);case"Thread":return this.#a(
r.root||r.seq);case"Edit":return this.#e.edit(r);case"Recall":case"Remove":return s.recall(o,r.seq);case"React":return So(
this.account,r,n);case"Pick":return gd(a=>So(this.account,r,a));case"Retry":return s.retry(o,i);case"Discard":return s.discard(
o,i)}}};function Pu({timeline:{muted:t,mutedUntilMillis:e}}){return!t||!e?"":"muted until "+new Date(e).toLocaleString([],
{weekday:"short",hour:"numeric",minute:"2-digit"})}function Au({account:t,others:e,members:i,isGroup:n,timeline:s}){if(s.
left||n&&i.length===0)return"";let o=e.some(c=>t.live.online.has(c)),r=e.filter(c=>t.live.online.get(c)).length,a=i.length===
1?"1 member":`${i.length} members`;return n?o?`${a}, ${r+1} online`:a:o?r?"online":"offline":""}var _u={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},os=class{constructor(e,i,n){
this.seat=e;this.showBadge=n;let s=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#n("h2").textContent=
s;let o=this.#n(".network");o.onchange=()=>Od(e.device,!o.checked),this.#n(".sign-out").onclick=()=>this.#d(),this.#o(ko(
i)).catch(r=>L(this.#n(".trouble"),r.message))}seat;showBadge;element=Xe("device");#e;#t;#i=!1;#s=0;followSwitch(){this.#n(
".notify").ariaPressed=String(!!this.#t?.on);let e=Mo(this.seat.device);this.#n(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,L(this.#n(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#c()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#n(e){return h(this.element,e)}async#o(e){let{user:i,device:n}=this.seat;this.
seat.credentials||(this.seat.credentials=await Nn(i,n),ei(this.seat));let{principal:s,session:o}=this.seat.credentials,r=new Un(
o),a=await yo({user:s,device:n,token:r.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:f=>Mo(n)?{send(){},close(){}}:
e(f),onEvent:f=>this.#a(f)}),c=new zn(s,a,r,this.changed),d=new ss(this.#n(".thread"),c),m=new ts(this.#n(".side"),c,(f,b)=>d.
open(f,b));this.#e={account:c,sidebar:m,thread:d},this.#n(".new").onclick=()=>vd(c,f=>d.open(f,0)),this.#n(".members").onclick=
()=>wd(c.current),this.#n(".back").onclick=()=>{let f=c.openId;c.open(""),this.#c(),m.focus(f)},c.open(sessionStorage.getItem(
n)??""),this.#r(new Qn(n,r)),this.followSwitch()}async#r(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;let[
i,n]=[this.#n(".notify"),this.#n(".trouble")],s=o=>L(n,o.message);i.hidden=!1,i.onclick=()=>{L(n,""),(e.on?e.turnOff():e.
turnOn()).catch(s)},await e.renew().catch(s)}#a(e){let i=this.#e?.account;if(i?.take(e),e.kind==="history_changed"&&L(this.#n(
".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.timeline!==
i?.openId||e.new.type!=="text")return;let[n,s]=[this.#n(".announcer"),R(e.new.sender)],o={"data-in":e.timeline,"data-at":e.
new.seq_id};s!==i.user&&n.append(p("span",o,`${s}: ${Pe(e.new)} `)),n.childElementCount>10&&n.firstElementChild.remove()}#c(){
if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:i,thread:n}=this.#e,{status:s,outbox:o,current:r}=e,
a=s?.phase??"connecting";this.element.dataset.phase=a;let c=a!=="online"&&o.length?` \xB7 ${o.length} to send`:"",d=a===
"online"&&!s?.clusterAvailable;if(L(this.#n(".phase"),d?"Waiting for the cluster":_u[a]+c),(a==="failed"||a==="stopped")&&
L(this.#n(".trouble"),s?.error?.message??""),a!=="failed"){for(let m of[".new",".members"])this.#n(m).disabled=this.#i;this.
element.classList.toggle("open",!!r),sessionStorage.setItem(this.seat.device,e.openId);for(let m of this.#n(".announcer").
querySelectorAll("span"))(m.dataset.in!==r?.id||r?.isGone(Number(m.dataset.at)))&&m.remove();e.watch(),i.render(),r&&n.render(
r)}}async#d(){let e=this.#e?.account,i=e?.outbox.length;if(i&&!confirm(`Sign out, and lose what this device has not sent\
 (${i})?`))return;let{user:n,device:s,credentials:o}=this.seat;this.#t?.on&&await this.#t.turnOff().catch(console.warn),
await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${o?.principal??n}#${s}`),Md(s)}};var Du=await id(),be=new Map,oe=h(document,"#sign-in"),No=h(document,"#add"),Yd=document.title;function Xd(){let e=[...new Map(
[...be.values()].reverse().map(n=>[n.seat.user,n.badge])).values()].reduce((n,s)=>n+s,0),i=e?`(${e}) ${Yd}`:Yd;document.
title!==i&&(document.title=i)}function rs(t){oe.hidden=!t&&be.size>0,No.hidden=!oe.hidden,h(oe,"#three").hidden=be.size>
0,h(oe,"#cancel").hidden=be.size===0,oe.hidden||h(oe,"input").focus()}async function Zd(...t){for(let e of t){let i=Td();
ei({user:e,device:i,credentials:await Nn(e,i)})}oe.reset(),rs(!1)}No.onclick=()=>rs(!0);h(oe,"#cancel").onclick=()=>{rs(
!1),No.focus()};h(oe,"#three").onclick=()=>Ui(oe,()=>Zd("histo","ronin","sydney"));$n(oe,async t=>{await Zd(t("user")),h(
oe.previousElementSibling,".network").focus()});Sd(()=>{let t=ge();for(let[e,i]of be)t.some(n=>n.device===e)||(i.close(),
be.delete(e));for(let e of t){if(!be.has(e.device)){let i=new os(e,Du,Xd);be.set(e.device,i),oe.before(i.element)}be.get(
e.device).followSwitch()}Xd(),rs(!1)});Ad((t,e)=>be.get(t)?.show(e));document.addEventListener("visibilitychange",()=>be.
forEach(t=>t.changed()));addEventListener("unhandledrejection",t=>{t.reason instanceof S&&t.reason.reason==="CLOSED"&&t.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
